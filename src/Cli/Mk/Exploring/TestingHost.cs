using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Connecting;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>Leads the library for tests to the host of this installation. By itself, it knows only the layout of its package.</summary>
internal static class TestingHost
{
    /// <exception cref="CommandException">The installation has no host.</exception>
    public static void Locate()
    {
        var host = ProgramForm.Current.Sibling("mk-testing-host");
        if (!File.Exists(host)) throw new CommandException($"{host} is missing from this installation");
        AppContext.SetData(HostProgram.Setting, host);
    }
}
