using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        Environment.SetEnvironmentVariable("PATH", LocalMachine.SearchPath(Environment.GetEnvironmentVariable("PATH")));
        StandardInput.Install();
        EscapingWriter.Install();
        return await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System, MkKinds.Table), args);
    }
}
