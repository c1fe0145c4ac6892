using System.Text.RegularExpressions;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.ControlPlane.ApiServer.Resources;

/// <summary><c>--runtime-config</c>: which built-in resources are served. A key for a resource overrides that for its version, which
/// overrides <c>api/ga</c> and then <c>api/all</c>.</summary>
internal sealed partial class ApiEnablement
{
    private const string All = "api/all", Stable = "api/ga";

    /// <summary>Groups of Kubernetes that have no stable version.</summary>
    private static readonly string[] UnservedGroups =
        ["extensions", "imagepolicy.k8s.io", "internal.apiserver.k8s.io"];

    /// <summary>The keys of the core group start with a slash.</summary>
    private readonly Dictionary<string, bool> _settings = new(StringComparer.Ordinal);

    /// <summary>Whether <c>api/all</c> is enabled, which in Kubernetes includes versions that this server lacks.</summary>
    public bool AsksForAll => _settings.GetValueOrDefault(All);

    /// <param name="settings">Each is <c>KEY=true</c>, <c>KEY=false</c>, or a key alone, which enables it.</param>
    /// <exception cref="FlagException">A setting is malformed, or enables something that this server lacks.</exception>
    public static ApiEnablement Parse(IEnumerable<string> settings)
    {
        var parsed = new ApiEnablement();
        foreach (string[] pair in settings.Select(s => s.Split('=', 2, StringSplitOptions.TrimEntries)).Where(p => p[0] != "api/legacy"))
        {
            parsed._settings[CoreKey().Replace(pair[0], "/v1")] = pair is not [var key, { Length: > 0 } value]
                || (GateSettings.ParseBool(value) ?? throw Invalid($"invalid value {key}={value}"));
        }

        if (parsed._settings.Count == 1 && !parsed._settings.GetValueOrDefault(All, true))
            throw Invalid($"invalid runtime-config with only {All}=false");
        if (parsed._settings.Select(s => Problem(s.Key, s.Value)).OfType<string>().ToList() is { Count: > 0 } problems)
            throw Invalid(string.Join("; ", problems));
        return parsed;
    }

    public bool IsEnabled(ResourceDescriptor resource)
    {
        string version = $"{resource.Group}/{resource.Version}";
        return _settings.GetValueOrDefault($"{version}/{resource.Resource}",
            _settings.GetValueOrDefault(version, _settings.GetValueOrDefault(Stable, _settings.GetValueOrDefault(All, true))));
    }

    private static string? Problem(string key, bool isEnabled)
    {
        string notServed =
            $"cannot enable {key.TrimStart('/')}, MiniKube serves only the stable APIs of Kubernetes {KubernetesVersion.Release}";
        if (key is All or Stable)
            return null;
        if (key is "api/alpha" or "api/beta")
            return isEnabled ? notServed : null;
        if (key.Split('/') is not [var group, var version, .. { Length: <= 1 } resource])
            return $"runtime-config invalid key {key}";
        ResourceDescriptor[] ofGroup = [.. ResourceTable.All.Where(r => r.Group == group)];
        if (ofGroup.Length == 0 && !UnservedGroups.Contains(group))
            return $"unknown api groups {group}/{version}";
        if (!ofGroup.Any(r => r.Version == version) && !Prerelease().IsMatch(version))
            return $"group version {group}/{version} that has not been registered";
        if (resource is [var name] && name.Any(char.IsUpper))
            return $"invalid key {key}: group/version/resource and resource is always lowercase plural, not \"{name}\"";
        return isEnabled && !ofGroup.Any(r => r.Version == version && resource.All(n => n == r.Resource)) ? notServed : null;
    }

    private static FlagException Invalid(string why) => new($"--runtime-config: {why}");

    [GeneratedRegex(@"\A(api/)?v1(?=/|\z)")]
    private static partial Regex CoreKey();

    [GeneratedRegex(@"\Av[0-9]+(alpha|beta)[0-9]+\z")]
    private static partial Regex Prerelease();
}
