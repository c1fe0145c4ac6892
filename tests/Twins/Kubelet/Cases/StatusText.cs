using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>Describes the status of a pod as text that can be compared.</summary>
internal static class StatusText
{
    private static readonly string[] ContainerLists = ["initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"];

    private static readonly (Regex Pattern, string Word)[] Varying =
    [
        (new(@"[0-9a-f]{64}"), "ID"),
        (new(@"(?<=exec "")[0-9a-f]+"), "ID"),
        (new(@"[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}"), "UID"),
        (new(@"10\.244\.\d+\.\d+(:\d{5})?"), "PODIP"),
        (new(@"10\.89\.0\.1[12](:\d{5})?"), "NODEIP"),
        (new(@"node-[12]"), "NODE"),
        (new(@"\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)"), "TIME"),
        (new(@"kube-api-access-\w+"), "TOKEN"),
        // The volumes that every pod has may not be mounted yet when another one fails.
        (new(@"(?<=un(mounted|attached) volumes=\[[\w ]*)\b(j|TOKEN)\b ?"), ""),
        (new(@" in [\d.]+m?s \(.*?\)"), ""),
        (new(@"\.\.20[\d_.]+"), "..DATE"),
    ];

    /// <summary>Replaces what varies from run to run with fixed words.</summary>
    public static string Normalize(string text, string ns) => Varying.Aggregate(
        text.Replace(ns, "NS", StringComparison.Ordinal), (current, varying) => varying.Pattern.Replace(current, varying.Word));

    /// <summary>The line that cases wait for, such as <c>Running Ready c:running:0</c> or <c>Failed c:Error:0 Ended Released</c>.</summary>
    public static string Brief(JsonNode pod)
    {
        var words = PhaseAndReadiness(pod);
        foreach (var container in Containers(pod))
        {
            foreach (var (kind, state) in container["state"]!.AsObject())
                words.Add($"{container["name"]}:{state!["reason"]?.ToString() ?? kind}:{container["restartCount"]}");
        }

        var hasEnded = words[0] is "Succeeded" or "Failed" && !IsTrue(pod, "PodReadyToStartContainers");
        if (!hasEnded) return string.Join(' ', words);
        words.Add("Ended");
        if (pod["metadata"]!["deletionGracePeriodSeconds"]?.ToString() == "0") words.Add("Released");
        return string.Join(' ', words);
    }

    public static string Outcome(JsonNode pod)
    {
        var containers = Containers(pod).Select(c => $"{c["name"]}:{ExitCode(c)}:{c["restartCount"]}").Order(StringComparer.Ordinal);
        return string.Join(' ', PhaseAndReadiness(pod).Concat(containers));
    }

    /// <summary>The values in a status by their paths. A condition or a container's state is one value, and so is the order of a list.
    /// </summary>
    public static IEnumerable<(string Path, string Value)> Fields(string path, JsonNode? status)
    {
        foreach (var (name, value) in status?.AsObject() ?? [])
        {
            var key = name == "conditions" ? "type" : "name";
            if (name != "conditions" && !ContainerLists.Contains(name))
            {
                yield return ($"{path}.{name}", Text(value));
                continue;
            }

            var items = value!.AsArray().OfType<JsonObject>().ToList();
            yield return ($"{path}.{name}", string.Join(' ', items.Select(item => item[key])));
            foreach (var item in items)
            {
                var place = $"{path}.{name}[{item[key]}]";
                var members = item.Where(member => member.Key != key && member.Value is not null);
                if (name == "conditions") yield return (place, Text(members));
                else foreach (var member in members) yield return ($"{place}.{member.Key}", Text(member.Value));
            }
        }
    }

    /// <summary>JSON without quotes and nulls, and with sorted members.</summary>
    public static string Text(JsonNode? value) => value switch
    {
        JsonObject members => Text(members.AsEnumerable()),
        JsonArray items => $"[{string.Join(", ", items.Select(Text))}]",
        _ => value?.ToString() ?? "null",
    };

    private static string Text(IEnumerable<KeyValuePair<string, JsonNode?>> members)
    {
        var sorted = members.Where(member => member.Value is not null).OrderBy(member => member.Key, StringComparer.Ordinal);
        return $"{{{string.Join(", ", sorted.Select(member => $"{member.Key}: {Text(member.Value)}"))}}}";
    }

    private static string ExitCode(JsonNode container)
    {
        if (container["state"]!["running"] is not null) return "running";
        var end = container["state"]!["terminated"] ?? container["lastState"]?["terminated"];
        return end?["exitCode"]?.ToString() ?? "waiting";
    }

    private static List<string> PhaseAndReadiness(JsonNode pod)
    {
        var phase = pod["status"]?["phase"]?.ToString() ?? "-";
        return IsTrue(pod, "Ready") ? [phase, "Ready"] : [phase];
    }

    private static bool IsTrue(JsonNode pod, string condition) =>
        (pod["status"]?["conditions"]?.AsArray() ?? []).Any(c => $"{c!["type"]}" == condition && $"{c["status"]}" == "True");

    private static IEnumerable<JsonNode> Containers(JsonNode pod) =>
        ContainerLists.SelectMany(list => pod["status"]?[list]?.AsArray() ?? []).OfType<JsonNode>();
}
