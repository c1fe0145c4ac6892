using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster.Machine;

namespace MiniKube.Cli.Mk;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        Environment.SetEnvironmentVariable("PATH", LocalMachine.SearchPath(Environment.GetEnvironmentVariable("PATH")));
        EscapingWriter.Install();
        return await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System), args);
    }
}
