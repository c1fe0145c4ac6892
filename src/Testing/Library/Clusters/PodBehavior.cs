using System.Globalization;
using System.Text.Json.Nodes;

namespace MiniKube.Testing;

/// <summary>What the containers of a simulated pod do, apart from starting and becoming ready. It applies to all main containers,
/// unless <see cref="In"/> names one.</summary>
/// <seealso cref="TestCluster.SimulatePodsAsync"/>
public sealed class PodBehavior
{
    private readonly (string Name, string Value)[] _settings;
    private readonly string? _container;

    private PodBehavior(string? container, params (string Name, string Value)[] settings) =>
        (_container, _settings) = (container, settings);

    /// <summary>Containers exit with 1 as soon as they start. If they are restarted, they go into <c>CrashLoopBackOff</c>.</summary>
    public static PodBehavior Crash { get; } = new(null, ("crash", "true"));

    /// <summary>Containers run, but are not ready.</summary>
    public static PodBehavior NeverReady { get; } = new(null, ("never-ready", "true"));

    /// <summary>Containers go into <c>ImagePullBackOff</c>. Those that already run are not affected until they restart.</summary>
    public static PodBehavior ImagePullError { get; } = new(null, ("image-pull-error", "true"));

    /// <summary>Containers that would complete, such as those of a Job, keep running.</summary>
    public static PodBehavior KeepRunning { get; } = new(null, ("keep-running", "true"));

    /// <summary>Containers exit with a code. Their restart policy decides what follows.</summary>
    /// <param name="code">From 0 to 255.</param>
    /// <param name="after">How long they run first.</param>
    public static PodBehavior Exit(int code, TimeSpan after = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(code);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(code, byte.MaxValue);
        ArgumentOutOfRangeException.ThrowIfLessThan(after, TimeSpan.Zero);
        return new(null, ("crash", "false"), ("exit-code", code.ToString(CultureInfo.InvariantCulture)), ("run-time", Text(after)));
    }

    /// <summary>Containers end with the reason <c>OOMKilled</c> and the code 137. Their restart policy decides what follows.</summary>
    /// <param name="after">How long they run first.</param>
    public static PodBehavior OomKilled(TimeSpan after = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(after, TimeSpan.Zero);
        return new(null, ("oom-killed", "true"), ("run-time", Text(after)));
    }

    /// <summary>Containers have this message in their status when they end. It does not make them end.</summary>
    public static PodBehavior TerminationMessage(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new(null, ("termination-message", text));
    }

    /// <summary>Containers take this long to start.</summary>
    public static PodBehavior StartAfter(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        return new(null, ("start-delay", Text(delay)));
    }

    /// <summary>Containers take this long to stop when their pod is deleted, but no longer than its grace period.</summary>
    public static PodBehavior StopAfter(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        return new(null, ("stop-delay", Text(delay)));
    }

    /// <summary>Containers have this log. A client that follows it gets what a newer rule adds.</summary>
    /// <param name="text">The whole log.</param>
    /// <param name="previous">The log of the run before the last restart. By default, it is the same.</param>
    public static PodBehavior Log(string text, string? previous = null)
    {
        ArgumentNullException.ThrowIfNull(text);
        return previous is null ? new(null, ("log", text)) : new(null, ("log", text), ("previous-log", previous));
    }

    /// <summary>Containers answer a command, as of <c>kubectl exec</c>. Rules for other commands stay in force.</summary>
    /// <param name="command">The program and its arguments, joined by spaces. A <c>*</c> stands for any text: <c>pg_isready *</c>.</param>
    /// <param name="stdout">What the command writes to its standard output.</param>
    /// <param name="stderr">What it writes to its standard error.</param>
    /// <param name="exitCode">From 0 to 255.</param>
    public static PodBehavior Exec(string command, string stdout = "", string stderr = "", int exitCode = 0)
    {
        ArgumentException.ThrowIfNullOrEmpty(command);
        ArgumentNullException.ThrowIfNull(stdout);
        ArgumentNullException.ThrowIfNull(stderr);
        ArgumentOutOfRangeException.ThrowIfNegative(exitCode);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(exitCode, byte.MaxValue);
        var answer = new JsonObject { ["command"] = command, ["stdout"] = stdout, ["stderr"] = stderr, ["exitCode"] = exitCode };
        return new(null, ("exec", new JsonArray(answer).ToJsonString()));
    }

    /// <summary>Each container uses this much while it runs, as <c>kubectl top</c> and autoscalers see it.</summary>
    /// <param name="cpu">A quantity, such as <c>100m</c>. Null leaves it as it is.</param>
    /// <param name="memory">A quantity, such as <c>64Mi</c>. Null leaves it as it is.</param>
    public static PodBehavior Usage(string? cpu = null, string? memory = null) => (cpu, memory) switch
    {
        (null, null) => throw new ArgumentException("Give the usage of CPU, of memory, or of both.", nameof(cpu)),
        (_, null) => new(null, ("cpu", cpu)),
        (null, _) => new(null, ("memory", memory)),
        _ => new(null, ("cpu", cpu), ("memory", memory)),
    };

    /// <summary>The same for one container, which may be an init container or a sidecar.</summary>
    public PodBehavior In(string container)
    {
        ArgumentException.ThrowIfNullOrEmpty(container);
        return new(container, _settings);
    }

    internal JsonObject ToAnnotations() => new(_settings.Select(setting => KeyValuePair.Create<string, JsonNode?>(
        $"simulator.mk.dev/{setting.Name}{(_container is null ? "" : $".{_container}")}", setting.Value)));

    private static string Text(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###}ms");
}
