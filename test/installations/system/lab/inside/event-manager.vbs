
' Stands in for Event.Manager, the registry of event sinks, with one virtual server that has two bindings.
Class PropertyBag
  Public Sub Add(name, value)
    WScript.Echo "  " & name & ": " & value
  End Sub
End Class

Class Binding
  Public ID
  Public DisplayName
  Public SinkClass
  Public SourceProperties
  Public SinkProperties
  Public Sub Save()
    WScript.Echo "  saved as " & DisplayName & ", run by " & SinkClass
  End Sub
End Class

Class Bindings
  Public Property Get All()
    Dim ours, other
    Set ours = New Binding
    ours.ID = "{1}"
    ours.DisplayName = "Mailscout old@customer.test"
    Set other = New Binding
    other.ID = "{2}"
    other.DisplayName = "Virus scanner"
    All = Array(ours, other)
  End Property
  Public Sub Remove(id)
    WScript.Echo "  removed " & id
  End Sub
  Public Function Add(id)
    Dim made
    Set made = New Binding
    Set made.SourceProperties = New PropertyBag
    Set made.SinkProperties = New PropertyBag
    Set Add = made
  End Function
End Class

Class BindingManager
  Public Function Bindings(category)
    Set Bindings = New Bindings
  End Function
End Class

Class VirtualServer
  Public DisplayName
  Public Function GetBindingManager()
    Set GetBindingManager = New BindingManager
  End Function
End Class

Class SourceType
  Public Property Get Sources()
    Dim server
    Set server = New VirtualServer
    server.DisplayName = "smtpsvc 1"
    Sources = Array(server)
  End Property
End Class

Class EventManager
  Public Function SourceTypes(id)
    Set SourceTypes = New SourceType
  End Function
End Class
