namespace MiniKube.Machinery.Api.Meta;

/// <summary>Finds time zones by the names that users write.</summary>
public static class TimeZones
{
    /// <summary>Null if the name is unknown. The runtime caches a zone forever under each name that leads to its file, so other spellings
    /// of the path, such as <c>Europe//Berlin</c>, are unknown, too.</summary>
    public static TimeZoneInfo? Find(string name) =>
        !name.Split('/').Any(part => part is "" or "." or "..")
        && (OperatingSystem.IsWindows() ? WindowsTimeZones.NameOf(name) : name) is { } id
        && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) ? zone : null;

    /// <summary>Whether the name is spelled as in the time zone database. The runtime also finds <c>utc</c> and Windows' names.</summary>
    public static bool IsExactName(string name) => Find(name) is not null
        && (name == "UTC" || OperatingSystem.IsWindows()
            || File.Exists(Path.Join(Environment.GetEnvironmentVariable("TZDIR") ?? "/usr/share/zoneinfo", name)));
}
