
' Stands in for the SMTP service: one mail arrives, from the file that the first word names, for the recipients
' that the second word lists. The third word, if any, is what goes wrong.
Class Field
  Public Value
End Class

Class EnvelopeFields
  Public Recipients
  Public Status
  Public Committed
  Public Function Item(name)
    Select Case name
      Case "http://schemas.microsoft.com/cdo/smtpenvelope/recipientlist"
        Set Item = Recipients
      Case "http://schemas.microsoft.com/cdo/smtpenvelope/messagestatus"
        Set Item = Status
    End Select
  End Function
  Public Sub Update()
    If WScript.Arguments.Count > 2 Then Err.Raise 5, "SMTP service", WScript.Arguments.Item(2)
    Committed = Status.Value
  End Sub
End Class

Class ContentStream
  Public Text
  Public Property Get Size()
    Size = Len(Text)
  End Property
  Public Function ReadText()
    ReadText = Text
  End Function
End Class

Class ArrivedMessage
  Public EnvelopeFields
  Public GetStream
End Class

Dim arrived, eventStatus
Set arrived = New ArrivedMessage
Set arrived.EnvelopeFields = New EnvelopeFields
Set arrived.EnvelopeFields.Status = New Field
Set arrived.EnvelopeFields.Recipients = New Field
arrived.EnvelopeFields.Committed = 0
arrived.EnvelopeFields.Recipients.Value = WScript.Arguments.Item(1)
Set arrived.GetStream = New ContentStream
arrived.GetStream.Text = CreateObject("Scripting.FileSystemObject").OpenTextFile(WScript.Arguments.Item(0)).ReadAll

ISMTPOnArrival_OnArrival arrived, eventStatus
If arrived.EnvelopeFields.Committed = 2 And eventStatus = 1 Then
  WScript.Echo "taken"
ElseIf arrived.EnvelopeFields.Committed = 0 And eventStatus = 0 Then
  WScript.Echo "delivered"
Else
  WScript.Echo "message status " & arrived.EnvelopeFields.Committed & ", event status " & eventStatus
End If
