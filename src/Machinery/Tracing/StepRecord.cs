using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Tracing;

/// <summary>Decides when a step is recorded, and when it is shown.</summary>
public enum StepKind
{
    /// <summary>Has an effect of its own, such as the start of a container.</summary>
    Action,

    /// <summary>A request that an API server handles.</summary>
    Request,

    /// <summary>A part of a request.</summary>
    Part,

    /// <summary>Passes a change on, as a watch event does. It is recorded only if it fails, or leads to a step that is recorded.</summary>
    Relay,

    /// <summary>A relay that only holds other steps together, and tells nothing itself.</summary>
    Frame,

    /// <summary>Stands for steps that were not recorded, because there was no room for them.</summary>
    Gap,
}

/// <summary>What a stored object still needs.</summary>
/// <param name="What">Completes "waits for".</param>
/// <param name="Component">Who has to act next, such as <c>scheduler</c> or <c>kubelet-node-1</c>; null if that is not known.</param>
public sealed record PendingWork(string What, string? Component = null);

/// <summary>What is kept of a step. It never contains the content of an object.</summary>
/// <param name="Name">The same for all steps of its sort, such as <c>sandbox</c>.</param>
/// <param name="Text">One sentence in the present tense, whose subject is the process.</param>
/// <param name="Source">A file of the source tree, optionally with a colon and a line.</param>
public sealed record StepRecord(string Name, StepKind Kind, string Text, string Source, DateTimeOffset Start)
{
    /// <summary>The ID of its span.</summary>
    public string Id { get => field ?? ""; init; }

    /// <summary>The IDs of the steps that led to this one, its parent first.</summary>
    public IReadOnlyList<string> Causes { get => field ?? []; init; }

    /// <summary>Null while it runs.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The object that it is about; see <see cref="SubjectOf"/>.</summary>
    public string? Subject { get; init; }

    /// <summary>For a step about one container of a pod: its name.</summary>
    public string? Container { get; init; }

    /// <summary>The resourceVersion that this step gave its subject.</summary>
    public string? Wrote { get; init; }

    /// <summary>The resourceVersion of its subject that a watch or a list brought. The step that wrote it is the cause.</summary>
    public string? Saw { get; init; }

    /// <summary>For a write: what its subject needs next.</summary>
    public PendingWork? Pending { get; init; }

    public string? Problem { get; init; }

    public IReadOnlyList<string> Details { get => field ?? []; init; }

    public static StepRecord Gap(DateTimeOffset start, DateTimeOffset end) =>
        new("gap", StepKind.Gap, "Skips steps.", "", start) { Duration = end - start };

    /// <summary>Such as <c>Pod default/web</c> or <c>Node node-1</c>.</summary>
    public static string SubjectOf(string? kind, string? ns, string? name) =>
        string.IsNullOrEmpty(ns) ? $"{kind} {name}" : $"{kind} {ns}/{name}";

    /// <summary>A kind as subjects name it: with its group, unless that is one of Kubernetes.</summary>
    public static string KindOf(string group, string kind) =>
        group.Contains('.', StringComparison.Ordinal) && !group.EndsWith(".k8s.io", StringComparison.Ordinal) ? $"{kind}.{group}" : kind;

    /// <summary>The file of a type whose namespace follows its folder.</summary>
    public static string SourceOf(Type type) =>
        $"src/{type.Namespace?.Split('.', 2)[^1].Replace('.', '/')}/{type.Name.Split('`')[0]}.cs";

    /// <summary>Sets the name, the attributes and the status of a span.</summary>
    public void Describe(Activity span)
    {
        var source = Source.Split(':');
        span.DisplayName = Name;
        span.SetTag("mk.text", Text).SetTag("mk.object", Subject).SetTag("code.file.path", source[0])
            .SetTag("mk.resource_version", Wrote ?? Saw).SetTag("mk.waits_for", Pending?.What).SetTag("k8s.container.name", Container);
        if (int.TryParse(source[^1], CultureInfo.InvariantCulture, out var line)) span.SetTag("code.line.number", line);
        if (Details.Count > 0) span.SetTag("mk.details", Details.ToArray());
        if (Problem is not null) span.SetStatus(ActivityStatusCode.Error, Problem);
    }
}

/// <summary>A step as one line of a trace file.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StepRecord))]
public sealed partial class StepJson : JsonSerializerContext;
