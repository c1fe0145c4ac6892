namespace MiniKube.Machinery.Hosting.Release;

/// <summary>The release of Kubernetes that MiniKube implements.</summary>
public static class KubernetesVersion
{
    public const string Major = "1";
    public const string Minor = "37";
    public const string ReleaseDate = "2026-08-26T00:00:00Z";

    /// <summary>As in <c>--emulated-version</c> and in user agents.</summary>
    public const string Release = $"{Major}.{Minor}";

    /// <summary>As in <c>/version</c> and in the status of a Node.</summary>
    public const string Git = $"v{Release}.0";

    public static Version Number { get; } = Version.Parse(Release);

    /// <summary>The one earlier release that can be emulated.</summary>
    public static Version Previous { get; } = new(Number.Major, Number.Minor - 1);
}
