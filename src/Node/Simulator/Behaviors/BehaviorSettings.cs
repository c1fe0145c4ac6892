using System.Globalization;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>One annotation.</summary>
/// <param name="Container">Null for all main containers.</param>
/// <param name="Rank">Settings are applied in this order.</param>
internal sealed record BehaviorSetting(string Key, string? Container, int Rank, Func<ContainerBehavior, ContainerBehavior> Apply);

/// <summary>Reads the annotations <c>simulator.mk.dev/NAME</c> and <c>simulator.mk.dev/NAME.CONTAINER</c>.</summary>
internal static class BehaviorSettings
{
    /// <summary>Later rows override earlier ones.</summary>
    private static readonly Row[] Rows =
    [
        Switch("crash", (b, on) => b with { Crashes = on }),
        new("exit-code", "a number from 0 to 255", text =>
            byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code) ? b => b with { ExitCode = code } : null),
        Duration("run-time", (b, time) => b with { RunTime = time }),
        Switch("keep-running", (b, on) =>
            on ? b with { KeepsRunning = true, Crashes = false, ExitCode = null, RunTime = null } : b with { KeepsRunning = false }),
        Switch("never-ready", (b, on) => b with { IsNeverReady = on }),
        Switch("image-pull-error", (b, on) => b with { FailsToPull = on }),
        Duration("start-delay", (b, time) => b with { StartDelay = time }),
        Duration("stop-delay", (b, time) => b with { StopDelay = time }),
    ];

    /// <summary>The valid settings, in the order in which they apply. Annotations of other domains are skipped.</summary>
    /// <param name="problems">Gets a message for each annotation that is not valid.</param>
    public static List<BehaviorSetting> Read(IReadOnlyDictionary<string, string> annotations, List<string> problems)
    {
        List<BehaviorSetting> settings = [];
        foreach (var (key, value) in annotations.Where(a => a.Key.StartsWith(SimulatorKeys.Prefix, StringComparison.Ordinal)))
        {
            var parts = key[SimulatorKeys.Prefix.Length..].Split('.', 2);
            var (index, container) = (Array.FindIndex(Rows, row => row.Name == parts[0]), parts.ElementAtOrDefault(1));
            if (index < 0) problems.Add($"{key} is unknown; the annotations of a pod are {string.Join(", ", Rows.Select(r => r.Name))}");
            else if (Rows[index].Parse(value) is not { } apply) problems.Add($"{key}: \"{value}\" must be {Rows[index].Expected}");
            else settings.Add(new BehaviorSetting(key, container, container is null ? index : Rows.Length + index, apply));
        }

        settings.Sort((a, b) => a.Rank.CompareTo(b.Rank));
        return settings;
    }

    private static Row Switch(string name, Func<ContainerBehavior, bool, ContainerBehavior> set) =>
        new(name, "\"true\" or \"false\"", text => text is "true" or "false" ? b => set(b, text == "true") : null);

    private static Row Duration(string name, Func<ContainerBehavior, TimeSpan, ContainerBehavior> set) =>
        new(name, "a duration, such as 500ms or 2m",
            text => GoDuration.TryParse(text, out var time) && time >= TimeSpan.Zero ? b => set(b, time) : null);

    /// <param name="Parse">Returns null for a value that is not valid.</param>
    private sealed record Row(string Name, string Expected, Func<string, Func<ContainerBehavior, ContainerBehavior>?> Parse);
}
