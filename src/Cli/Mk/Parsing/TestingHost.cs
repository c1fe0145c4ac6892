using MiniKube.Machinery.Cluster;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Leads the library for tests to the host of this installation. By itself, it knows only the layout of its package.</summary>
internal static class TestingHost
{
    /// <summary>Call this before any use of the library. A missing host is an error only when the library needs it.</summary>
    public static void UseInstalled() => HostProgram.Installed = () =>
    {
        var host = ProgramForm.Current.Sibling("mk-testing-host");
        return File.Exists(host) ? host : throw new TestClusterException($"{host} is missing from this installation");
    };
}
