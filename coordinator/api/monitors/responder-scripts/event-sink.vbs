<SCRIPT LANGUAGE="VBScript">
' Takes Mailscout test mails out of the mail flow of Exchange 2000 or 2003, or of the SMTP service of IIS, and
' puts them into a folder. There "mailscout-responder drop-folder" checks their signatures and answers them.
'
' All other mail, and any mail with which something goes wrong here, is delivered as if this were not there.
Option Explicit

' install-event-sink.vbs fills in these two. Several addresses are separated by commas.
Const testAddresses = ""
Const mailFolder = ""

Const envelope = "http://schemas.microsoft.com/cdo/smtpenvelope/"
Const biasKey = "HKLM\SYSTEM\CurrentControlSet\Control\TimeZoneInformation\ActiveTimeBias"
Const cdoRunNextSink = 0
Const cdoSkipRemainingSinks = 1
Const cdoStatAbortDelivery = 2
' A test mail has less than 8 KB.
Const bytesMax = 262144
' Between UTC+14:00 and UTC-14:00.
Const biasMax = 840

Sub ISMTPOnArrival_OnArrival(ByVal Msg, EventStatus)
  Dim isTaken
  ' An error anywhere below ends up here, with isTaken still False.
  On Error Resume Next
  EventStatus = cdoRunNextSink
  isTaken = False
  isTaken = Take(Msg)
  If Err.Number <> 0 Then
    CreateObject("WScript.Shell").LogEvent 1, "Mailscout: a test message could not be saved. " & Err.Description
  End If
  If isTaken Then EventStatus = cdoSkipRemainingSinks
End Sub

' True once the mail is in the folder and will not be delivered.
Function Take(Msg)
  Dim fields, stream, text
  Take = False
  Set fields = Msg.EnvelopeFields
  If Not IsForTests(fields.Item(envelope & "recipientlist").Value) Then Exit Function
  Set stream = Msg.GetStream
  If stream.Size > bytesMax Then Exit Function
  text = stream.ReadText
  If InStr(1, text, "X-Mailscout-Token:", vbTextCompare) = 0 Then Exit Function
  WriteMail text
  fields.Item(envelope & "messagestatus").Value = cdoStatAbortDelivery
  fields.Update
  Take = True
End Function

' True if the mail is for test addresses alone. The list is like "SMTP:scout@acme.example;".
Function IsForTests(recipients)
  Dim recipient, address
  IsForTests = False
  For Each recipient In Split(LCase(recipients), ";")
    address = Replace(Trim(recipient), "smtp:", "")
    If address <> "" Then
      IsForTests = InStr("," & LCase(testAddresses) & ",", "," & address & ",") > 0
      If Not IsForTests Then Exit Function
    End If
  Next
End Function

' Under its last name the file is whole.
Sub WriteMail(text)
  Dim files, file, arrived, path
  Set files = CreateObject("Scripting.FileSystemObject")
  arrived = LocalTime()
  path = files.BuildPath(mailFolder, Replace(arrived, ":", "") & "-" & files.GetBaseName(files.GetTempName))
  Set file = files.CreateTextFile(path & ".tmp", False)
  file.Write "X-Mailscout-Arrived: " & arrived & UtcOffset(ReadBias()) & vbCrLf & text
  file.Close
  files.MoveFile path & ".tmp", path & ".eml"
End Sub

' Such as 2026-11-23T16:33:48.12
Function LocalTime()
  Dim today, hundredths
  Do
    today = Date
    hundredths = Fix(CDbl(Timer) * 100)
    ' Midnight may have come between the two.
  Loop Until Date = today
  LocalTime = Year(today) & "-" & TwoDigits(Month(today)) & "-" & TwoDigits(Day(today)) & "T" & _
    TwoDigits(hundredths \ 360000) & ":" & TwoDigits((hundredths \ 6000) Mod 60) & ":" & _
    TwoDigits((hundredths \ 100) Mod 60) & "." & TwoDigits(hundredths Mod 100)
End Function

' Such as +01:00. UTC is local time plus the bias, in minutes. Where there is no sound bias, this says so.
Function UtcOffset(written)
  Dim bias, sign
  UtcOffset = " (local time: ActiveTimeBias is missing or wrong)"
  If IsEmpty(written) Or Not IsNumeric(written) Then Exit Function
  bias = CDbl(written)
  ' The registry has no negative numbers, and not every system makes them of what it holds.
  If bias > 2147483647 Then bias = bias - 4294967296
  If Abs(bias) > biasMax Then Exit Function
  sign = "+"
  If bias > 0 Then sign = "-"
  UtcOffset = sign & TwoDigits(Abs(bias) \ 60) & ":" & TwoDigits(Abs(bias) Mod 60)
End Function

' Empty if there is none.
Function ReadBias()
  On Error Resume Next
  ReadBias = CreateObject("WScript.Shell").RegRead(biasKey)
End Function

Function TwoDigits(number)
  TwoDigits = Right("0" & number, 2)
End Function
</SCRIPT>
