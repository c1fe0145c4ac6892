using System.Globalization;
using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>Combines containers, probes, hooks, a restart policy and a disturbance. Each container fails at most once, so back-offs
/// play no part.</summary>
internal sealed class SeededCases(int seed)
{
    public const string Prefix = "seed-";

    private const string ChangeImage = """{"spec": {"containers": [{"name": "c", "image": "docker.io/library/busybox:1.35"}]}}""";

    private readonly Random _random = new(seed);

    public KubeletCase Generate()
    {
        var spec = new JsonObject
        {
            ["initContainers"] = new JsonArray([.. "ik".Take(Pick(0, 1, 1, 2)).Select(InitContainer)]),
            ["containers"] = new JsonArray([.. "dc".TakeLast(Pick(1, 2)).Select(LastingContainer)]),
            ["restartPolicy"] = Pick("Always", "OnFailure", "Never"),
            ["terminationGracePeriodSeconds"] = 3,
        };
        var disturbance = Pick(
            CaseStep.Parse("delete"),
            CaseStep.Parse("delete 1"),
            CaseStep.Parse("kill-sandbox"),
            CaseStep.Parse("PATCH pods/p", JsonNode.Parse("""{"spec": {"activeDeadlineSeconds": 1}}""")),
            CaseStep.Parse("PATCH pods/p", JsonNode.Parse(ChangeImage)));
        if (disturbance.Verb == "kill-sandbox" && spec["restartPolicy"]!.ToString() == "OnFailure") FailOnStop(spec);
        var settle = CaseStep.Parse("settle 12");
        CaseStep[] steps = [CaseStep.Parse("start", spec), CaseStep.Parse("to :(running|Completed|Error)"), settle, disturbance, settle];
        return new(Prefix + seed.ToString(CultureInfo.InvariantCulture), steps);
    }

    /// <summary>An exit with 0 would only show the listed difference of the case sandbox-killed-onfailure-after-init again.</summary>
    private static void FailOnStop(JsonObject spec)
    {
        foreach (var container in spec["containers"]!.AsArray())
        {
            if (container!["run"]!.ToString().EndsWith("serve", StringComparison.Ordinal)) container["run"] = $"{container["run"]} 7";
        }
    }

    private JsonObject InitContainer(char name)
    {
        if (_random.Next(3) > 0) return Container(name, Pick("sleep 1", "if first; then sleep 2; exit 1; fi"));
        var sidecar = LastingContainer(name);
        sidecar["restartPolicy"] = "Always";
        return sidecar;
    }

    private JsonObject LastingContainer(char name)
    {
        // The probe fails until the hook has run.
        var failsOnce = $$"""
            {"livenessProbe": {"run": "test -e /j/{{name}}.well", "failureThreshold": 1, "initialDelaySeconds": 2},
             "lifecycle": {"preStop": {"run": "touch /j/{{name}}.well"} } }
            """;
        var extras = Pick(
            "{}",
            "{}",
            """{"lifecycle": {"preStop": {"run": "sleep 1"}}}""",
            """{"lifecycle": {"postStart": {"run": "sleep 1"}}}""",
            """{"readinessProbe": {"run": "false"}}""",
            """{"startupProbe": {"run": "true"}}""",
            failsOnce);
        var beginning = extras == failsOnce ? "" : Pick("", "", "", "", "first && sleep 3 && exit 1; ", "first && sleep 3 && exit 0; ");
        return Container(name, beginning + Pick("serve", "serve", "deaf", "serve 7"), extras);
    }

    private static JsonObject Container(char name, string script, string extras = "{}")
    {
        var container = JsonNode.Parse(extras)!.AsObject();
        container["name"] = name.ToString();
        container["run"] = script;
        return container;
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
