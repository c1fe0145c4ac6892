using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Machinery.Hosting.Features;

/// <summary>The features that are in effect in one component: the defaults of the release that it emulates, changed by
/// <c>--feature-gates</c>.</summary>
public sealed class FeatureSet
{
    public const string EmulationHelp = "The release of Kubernetes whose feature gates and kinds apply: this one or the one before.";

    private readonly IReadOnlyDictionary<string, bool> _settings;

    private FeatureSet(Version release, IReadOnlyDictionary<string, bool> settings)
    {
        Release = release;
        _settings = settings;
    }

    public static FeatureSet Default { get; } = new(KubernetesVersion.Number, new Dictionary<string, bool>(StringComparer.Ordinal));

    /// <summary>The emulated release.</summary>
    public Version Release { get; }

    /// <summary>Names the gates that are set to true although the feature is lacking.</summary>
    public IEnumerable<string> Warnings => _settings
        .Where(gate => gate.Value && GateTable.All[gate.Key].IsLacking)
        .Select(gate => $"--feature-gates: {gate.Key}=true has no effect, because MiniKube lacks this feature or a part of it");

    /// <param name="settings">The values of <c>--feature-gates</c>.</param>
    /// <param name="emulatedVersion">The value of <c>--emulated-version</c>.</param>
    /// <exception cref="FlagException">The release cannot be emulated, or a gate cannot be set.</exception>
    public static FeatureSet Of(GateReader reader, IEnumerable<string> settings, string emulatedVersion = KubernetesVersion.Release)
    {
        var release = ParseRelease(emulatedVersion);
        return new FeatureSet(release, GateSettings.Read(settings, reader, release));
    }

    /// <param name="text">Such as <c>1.36</c>, <c>v1.36.0</c> or <c>kube=1.36</c>.</param>
    /// <exception cref="FlagException">The release cannot be emulated.</exception>
    public static Version ParseRelease(string text)
    {
        Version[] supported = [KubernetesVersion.Previous, KubernetesVersion.Number];
        var number = text.Replace("kube=", "", StringComparison.Ordinal).TrimStart('v');
        return Array.Find(supported, release => number == $"{release}" || number == $"{release}.0")
            ?? throw new FlagException($"--emulated-version must be {supported[0]} or {supported[1]}, not \"{text}\"");
    }

    public bool IsEnabled(string gate) => Gates.Switchable.Contains(gate) && _settings.TryGetValue(gate, out var isEnabled)
        ? isEnabled
        : GateTable.All[gate].In(Release)?.IsOn == true;
}
