using System.Globalization;
using MiniKube.Machinery.Formats;

namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>One annotation.</summary>
/// <param name="Container">Null for all main containers.</param>
/// <param name="Rank">Settings are applied in this order.</param>
internal sealed record BehaviorSetting(string Key, string? Container, int Rank, Func<ContainerBehavior, ContainerBehavior> Apply)
{
    public bool IsUsage => Apply(ContainerBehavior.Default).Output is not { Cpu: null, Memory: null };
}

/// <summary>Reads the annotations <c>simulator.mk.dev/NAME</c> and <c>simulator.mk.dev/NAME.CONTAINER</c>.</summary>
internal static class BehaviorSettings
{
    /// <summary>Later rows override earlier ones.</summary>
    private static readonly Row[] Rows =
    [
        Switch("crash", (b, on) => b with { Crashes = on, IsOomKilled = b.IsOomKilled && !on }),
        new("exit-code", text => byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code)
            ? b => b with { ExitCode = code, IsOomKilled = false }
            : throw MustBe(text, "a number from 0 to 255")),
        Switch("oom-killed", (b, on) => b with { IsOomKilled = on }),
        Duration("run-time", (b, time) => b with { RunTime = time }),
        Switch("keep-running", (b, on) => on
            ? b with { KeepsRunning = true, Crashes = false, ExitCode = null, IsOomKilled = false, RunTime = null }
            : b with { KeepsRunning = false }),
        Switch("never-ready", (b, on) => b with { IsNeverReady = on }),
        Switch("image-pull-error", (b, on) => b with { FailsToPull = on }),
        Duration("start-delay", (b, time) => b with { StartDelay = time }),
        Duration("stop-delay", (b, time) => b with { StopDelay = time }),
        new("termination-message", text => b => b with { TerminationMessage = text }),
        Output("log", text => text, (o, log) => o with { Log = log }),
        Output("previous-log", text => text, (o, log) => o with { PreviousLog = log }),
        Output("exec", CommandAnswer.ReadAll, (o, answers) => o with { Commands = [.. answers, .. o.Commands] }),
        Output("cpu", text => Amount(text, "100m"), (o, cpu) => o with { Cpu = cpu }),
        Output("memory", text => Amount(text, "64Mi"), (o, memory) => o with { Memory = memory }),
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
            else if (Parse(Rows[index], key, value, problems) is { } apply)
                settings.Add(new BehaviorSetting(key, container, container is null ? index : Rows.Length + index, apply));
        }

        settings.Sort((a, b) => a.Rank.CompareTo(b.Rank));
        return settings;
    }

    private static Func<ContainerBehavior, ContainerBehavior>? Parse(Row row, string key, string value, List<string> problems)
    {
        try
        {
            return row.Parse(value);
        }
        catch (FormatException e)
        {
            problems.Add($"{key}: {e.Message}");
            return null;
        }
    }

    private static Row Switch(string name, Func<ContainerBehavior, bool, ContainerBehavior> set) =>
        new(name, text => text is "true" or "false" ? b => set(b, text == "true") : throw MustBe(text, "\"true\" or \"false\""));

    private static Row Duration(string name, Func<ContainerBehavior, TimeSpan, ContainerBehavior> set) =>
        new(name, text => GoDuration.TryParse(text, out var time) && time >= TimeSpan.Zero
            ? b => set(b, time)
            : throw MustBe(text, "a duration, such as 500ms or 2m"));

    private static Row Output<T>(string name, Func<string, T> parse, Func<ContainerOutput, T, ContainerOutput> set) => new(name, text =>
    {
        var value = parse(text);
        return b => b with { Output = set(b.Output, value) };
    });

    private static Quantity Amount(string text, string example) => Quantity.TryParse(text, out var amount) && amount.Sign >= 0
        ? amount.Canonical()
        : throw MustBe(text, $"a quantity that is not negative, such as {example}");

    private static FormatException MustBe(string text, string expected) => new($"\"{text}\" must be {expected}");

    /// <param name="Parse">Throws a <see cref="FormatException"/> for a value that is not valid.</param>
    private sealed record Row(string Name, Func<string, Func<ContainerBehavior, ContainerBehavior>> Parse);
}
