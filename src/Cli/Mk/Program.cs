using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Printing;

EscapingWriter.Install();
return await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System), args);
