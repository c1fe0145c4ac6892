namespace MiniKube.Machinery.Cluster.Network;

/// <summary>The scripts that change a machine's firewall.</summary>
internal static class FirewallScripts
{
    /// <summary>The text of a script, after the functions that they share.</summary>
    public static string Read(string name) => Resource("firewalls.sh") + Resource(name);

    private static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(FirewallScripts).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
