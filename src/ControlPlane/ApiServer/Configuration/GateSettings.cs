using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary><c>--feature-gates</c>. Unlike Kubernetes, this server can switch only two features. Every other gate must be set to the
/// state that it has, or gets a warning.</summary>
internal static class GateSettings
{
    private const string Component = "kube";

    /// <param name="settings">Each is <c>NAME=true</c> or <c>kube:NAME=false</c>. Of several for one gate, the last counts.</param>
    /// <exception cref="FlagException">Names every gate that cannot be set.</exception>
    public static IReadOnlyDictionary<string, bool> Read(IEnumerable<string> settings)
    {
        var wanted = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        foreach (var (name, isEnabled) in settings.Select(Parse))
            wanted[name] = isEnabled;
        if (wanted.Select(gate => Problem(gate.Key, gate.Value)).OfType<string>().ToList() is { Count: > 0 } problems)
            throw Invalid(string.Join("; ", problems));
        return wanted;
    }

    /// <summary>Names the gates that are set to true although the feature is lacking.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<string> settings) => Read(settings)
        .Where(gate => gate.Value && KnownGates.Tolerated.Contains(gate.Key))
        .Select(gate => $"--feature-gates: {gate.Key}=true has no effect, because MiniKube lacks this feature or a part of it");

    /// <summary>Reads a boolean as Go does. Null if the text is not one.</summary>
    public static bool? ParseBool(string text) => text switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => null,
    };

    private static (string Name, bool IsEnabled) Parse(string setting)
    {
        if (setting.Split(':', 2, StringSplitOptions.TrimEntries) is [var component, var rest])
            setting = component is Component or "" ? rest : throw Invalid($"component not registered: {component}");
        if (setting.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            throw Invalid($"missing bool value for {setting}");
        return (name, ParseBool(value)
            ?? throw Invalid($"invalid value of {name}={value}, err: strconv.ParseBool: parsing \"{value}\": invalid syntax"));
    }

    private static string? Problem(string name, bool isEnabled)
    {
        string refusal = $"cannot set feature gate {name} to {(isEnabled ? "true" : "false")}";
        return name switch
        {
            KnownGates.MaxUnavailableStatefulSet or KnownGates.VolumeLimitScaling => null,
            _ when KnownGates.LockedOn.Contains(name) => isEnabled ? null : $"{refusal}, feature is locked to true",
            _ when KnownGates.LockedOff.Contains(name) => isEnabled ? $"{refusal}, feature is locked to false" : null,
            _ when KnownGates.On.Contains(name) => isEnabled ? null : $"{refusal}, feature is always enabled in MiniKube",
            _ when KnownGates.Off.Contains(name) || KnownGates.Missing.Contains(name) =>
                isEnabled ? $"{refusal}, feature is not supported by MiniKube" : null,
            _ when KnownGates.OfOthers.Contains(name) || KnownGates.Tolerated.Contains(name) => null,
            "AllBeta" => $"{refusal}, beta features cannot be switched in MiniKube",
            _ => $"unrecognized feature gate: {name}",
        };
    }

    private static FlagException Invalid(string why) => new($"--feature-gates: {why}");
}
