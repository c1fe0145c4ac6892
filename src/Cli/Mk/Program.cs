using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster.Machine;

Environment.SetEnvironmentVariable("PATH", LocalMachine.SearchPath(Environment.GetEnvironmentVariable("PATH")));
EscapingWriter.Install();
return await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System), args);
