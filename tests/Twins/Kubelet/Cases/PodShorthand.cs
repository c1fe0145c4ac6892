using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>Fills in what the cases leave out of their pods. Containers write what happens to them to the journal, /j/log.</summary>
internal static class PodShorthand
{
    /// <summary>Shell functions for <c>run</c>. On SIGTERM, <c>serve</c> exits with 0 or with its argument, and <c>deaf</c> goes on.
    /// <c>first</c> is true once in a pod's life for each container.</summary>
    private const string Functions = """
        serve() { trap "say term; exit ${1:-0}" TERM; sleep 999 & wait; }
        deaf() { trap "say term" TERM; while :; do sleep 999 & wait; done; }
        first() { [ ! -e /j/$who.ran ] && touch /j/$who.ran; }
        """;

    /// <param name="written">The pod's spec, which may have the pod's <c>metadata</c> too.</param>
    public static JsonObject Pod(JsonNode written)
    {
        var spec = written.DeepClone().AsObject();
        var metadata = Take(spec, "metadata")?.AsObject() ?? [];
        metadata["name"] = "p";
        metadata["namespace"] = "<namespace>";
        spec["nodeName"] = "<node>";
        spec["terminationGracePeriodSeconds"] ??= 8;
        Prepend(spec, "volumes", new() { ["name"] = "j", ["hostPath"] = new JsonObject { ["path"] = "<folder>" } });
        ExpandContainers(spec, "initContainers");
        ExpandContainers(spec, "containers");
        return new() { ["apiVersion"] = "v1", ["kind"] = "Pod", ["metadata"] = metadata, ["spec"] = spec };
    }

    /// <summary>The patch that adds an ephemeral container.</summary>
    public static JsonObject Ephemeral(JsonNode container)
    {
        var spec = new JsonObject { ["ephemeralContainers"] = new JsonArray(container.DeepClone()) };
        ExpandContainers(spec, "ephemeralContainers");
        return new() { ["spec"] = spec };
    }

    private static void ExpandContainers(JsonObject spec, string list)
    {
        foreach (var container in spec[list]?.AsArray().OfType<JsonObject>() ?? [])
        {
            var script = Take(container, "run")?.ToString() ?? "serve";
            container["name"] ??= "c";
            container["image"] ??= "busybox:1.35";
            container["command"] ??= Shell($"{Journal(container["name"]!.ToString())}\n{Functions}\nsay start; {script}");
            Prepend(container, "volumeMounts", new() { ["name"] = "j", ["mountPath"] = "/j" });
            ExpandProbe(container["startupProbe"]);
            ExpandProbe(container["livenessProbe"]);
            ExpandProbe(container["readinessProbe"]);
            foreach (var (when, hook) in container["lifecycle"]?.AsObject() ?? [])
            {
                if (Take(hook!.AsObject(), "run") is { } run) hook["exec"] = Exec($"{Journal(when)}; say begins; {run}");
            }
        }
    }

    private static void ExpandProbe(JsonNode? probe)
    {
        if (probe is null) return;
        if (Take(probe.AsObject(), "run") is { } run) probe["exec"] = Exec(run.ToString());
        probe["periodSeconds"] ??= 2;
        probe["timeoutSeconds"] ??= 3;
        probe["failureThreshold"] ??= 2;
    }

    private static string Journal(string writer) => $$"""who={{writer}}; say() { echo "$who $*" >>/j/log; }""";

    private static JsonArray Shell(string script) => new("sh", "-c", script);

    private static JsonObject Exec(string script) => new() { ["command"] = Shell(script) };

    private static JsonNode? Take(JsonObject owner, string name) => owner.Remove(name, out var value) ? value : null;

    private static void Prepend(JsonObject owner, string list, JsonObject item)
    {
        owner[list] ??= new JsonArray();
        owner[list]!.AsArray().Insert(0, item);
    }
}
