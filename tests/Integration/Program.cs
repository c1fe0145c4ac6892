using MiniKube.Integration.Tests.Answers;

return await CompareCommand.RunAsync(args);
