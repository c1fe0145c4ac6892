namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Compares the values of <c>--registry-mirror</c>.</summary>
public static class MirrorNames
{
    /// <summary>Whether a value names a saved mirror. A registry without a URL names all its mirrors.</summary>
    /// <exception cref="ClusterException">One of them has a URL, and is not valid.</exception>
    public static bool Names(string value, string saved)
    {
        var mirror = RegistryMirror.Parse(saved);
        if (!value.Contains('/', StringComparison.Ordinal))
            return string.Equals(value, mirror.Registry, StringComparison.Ordinal);

        var named = RegistryMirror.Parse(value);
        return string.Equals(NameOf(named), NameOf(mirror), StringComparison.Ordinal);
    }

    private static string NameOf(RegistryMirror mirror) => $"{mirror.Registry}={mirror.Server.AbsoluteUri.TrimEnd('/')}";
}
