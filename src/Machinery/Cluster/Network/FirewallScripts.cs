namespace MiniKube.Machinery.Cluster.Network;

/// <summary>The scripts that change a machine's firewall.</summary>
internal static class FirewallScripts
{
    /// <summary>The text of a script, after the functions that they share.</summary>
    public static string Read(string name) => ShellScripts.Read("firewalls.sh") + ShellScripts.Read(name);
}
