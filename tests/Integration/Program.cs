using MiniKube.Integration.Tests.Answers;
using MiniKube.Integration.Tests.CommandLines;

return await (args switch
{
    [MkClient.Argument] => MkClient.ServeAsync(),
    ["kubectl", .. var rest] => CompareLinesCommand.RunAsync(rest),
    _ => CompareCommand.RunAsync(args),
});
