' Registers event-sink.vbs, which lies beside this file, with the SMTP service of this machine:
'
'   cscript //nologo install-event-sink.vbs scout@acme.example C:\Mailscout\mails
'   cscript //nologo install-event-sink.vbs /uninstall
'
' The folder may be a share, like \\server\mails. The SMTP service must be allowed to write there.
' Run it again to change something. Several addresses are separated by commas.
Option Explicit

Const sinkName = "event-sink.vbs"
' Begins the names of our bindings; the rest is the address.
Const ourName = "Mailscout "
' These are the same on every machine.
Const smtpSources = "{FB65C4DC-E468-11D1-AA67-00C04FA345F6}"
Const onArrival = "{FF3CAA23-00B9-11D2-9DFB-00C04FA322BA}"
Const scriptHost = "CDO.SS_SMTPOnArrivalSink"

Dim files, manager, source, words
Set files = CreateObject("Scripting.FileSystemObject")
Set words = WScript.Arguments

If words.Count = 1 Then
  If LCase(words.Item(0)) <> "/uninstall" Then Refuse
ElseIf words.Count <> 2 Then
  Refuse
ElseIf InStr(words.Item(0), "@") = 0 Then
  Refuse
Else
  If Not files.FolderExists(words.Item(1)) Then files.CreateFolder words.Item(1)
  FillIn SinkPath(), LCase(Replace(words.Item(0), " ", "")), words.Item(1)
End If

Set manager = CreateObject("Event.Manager")
For Each source In manager.SourceTypes(smtpSources).Sources
  Register source
Next

' Takes away what an earlier run has registered with this virtual server, and adds what is wanted now.
Sub Register(source)
  Dim address, binding, bindings, old, oldOnes
  Set bindings = source.GetBindingManager.Bindings(onArrival)
  oldOnes = ""
  For Each binding In bindings
    If Left(binding.DisplayName, Len(ourName)) = ourName Then oldOnes = oldOnes & binding.ID & ","
  Next
  For Each old In Split(oldOnes, ",")
    If old <> "" Then bindings.Remove old
  Next
  If words.Count = 2 Then
    For Each address In Split(LCase(Replace(words.Item(0), " ", "")), ",")
      Set binding = bindings.Add("")
      binding.DisplayName = ourName & address
      binding.SinkClass = scriptHost
      ' No other mail starts the script.
      binding.SourceProperties.Add "Rule", "rcpt to=" & address
      binding.SinkProperties.Add "ScriptName", SinkPath()
      binding.Save
      WScript.Echo source.DisplayName & ": test messages to " & address & " go to " & words.Item(1)
    Next
  Else
    WScript.Echo source.DisplayName & ": Mailscout was removed"
  End If
End Sub

Function SinkPath()
  SinkPath = files.BuildPath(files.GetParentFolderName(WScript.ScriptFullName), sinkName)
End Function

' Writes addresses and folder into the script.
Sub FillIn(path, addresses, folder)
  Dim file, line, text
  Set file = files.OpenTextFile(path)
  text = ""
  Do Until file.AtEndOfStream
    line = file.ReadLine
    If Left(line, 21) = "Const testAddresses =" Then line = "Const testAddresses = """ & addresses & """"
    If Left(line, 18) = "Const mailFolder =" Then line = "Const mailFolder = """ & folder & """"
    text = text & line & vbCrLf
  Loop
  file.Close
  Set file = files.CreateTextFile(path, True)
  file.Write text
  file.Close
End Sub

Sub Refuse()
  WScript.Echo "cscript //nologo install-event-sink.vbs ADDRESS FOLDER"
  WScript.Echo "cscript //nologo install-event-sink.vbs /uninstall"
  WScript.Quit 1
End Sub
