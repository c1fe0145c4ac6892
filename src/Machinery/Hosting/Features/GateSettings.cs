using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Hosting.Features;

/// <summary><c>--feature-gates</c>. Unlike Kubernetes, MiniKube can switch only the features in <see cref="Gates"/>.
/// Any other gate that a component reads must be set to the state that the component has, or gets a warning.</summary>
public static class GateSettings
{
    private const string Component = "kube";

    /// <param name="settings">Each is <c>NAME=true</c> or <c>kube:NAME=false</c>. Of several for one gate, the last counts.</param>
    /// <exception cref="FlagException">Names every gate that cannot be set.</exception>
    internal static IReadOnlyDictionary<string, bool> Read(IEnumerable<string> settings, GateReader reader, Version release)
    {
        var wanted = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        foreach (var (name, isEnabled) in settings.Select(Parse))
            wanted[name] = isEnabled;
        var problems = wanted.Select(gate => Problem(gate.Key, gate.Value, reader, release)).OfType<string>().ToList();
        if (problems.Count > 0)
            throw Invalid(string.Join("; ", problems));
        return wanted;
    }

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

    private static string? Problem(string name, bool isEnabled, GateReader reader, Version release)
    {
        var refusal = $"cannot set feature gate {name} to {(isEnabled ? "true" : "false")}";
        if (name == "AllAlpha")
            return isEnabled ? $"{refusal}, feature is not supported by MiniKube" : null;
        if (name == "AllBeta")
            return $"{refusal}, beta features cannot be switched in MiniKube";
        if (!GateTable.All.TryGetValue(name, out var gate))
            return $"unrecognized feature gate: {name}";
        if (gate.In(release) is not { } stage)
            return $"{refusal}, feature is PreAlpha at emulated version {release}";
        if (isEnabled == stage.IsOn)
            return null;

        // A feature that MiniKube lacks is in effect disabled, whatever Kubernetes allows.
        if (stage.IsLocked && !gate.IsLacking)
            return $"{refusal}, feature is locked to {(stage.IsOn ? "true" : "false")}";

        var hasNoEffect = !gate.IsReadBy(reader) || gate.Mark == GateMark.Internal;
        if (hasNoEffect || Gates.Switchable.Contains(name))
            return null;
        if (isEnabled)
            return $"{refusal}, feature is not supported by MiniKube";

        return gate.IsLacking ? null : $"{refusal}, feature is always enabled in MiniKube";
    }

    private static FlagException Invalid(string why) => new($"--feature-gates: {why}");
}
