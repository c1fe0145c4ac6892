using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create namespace|serviceaccount|deployment|poddisruptionbudget</c>.</summary>
internal static class Workloads
{
    public static Command Namespace()
    {
        return Generator.Of(new Command("namespace", "Create a namespace with the specified name"),
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var item = Generator.Object("v1", "Namespace", words.Name(arguments));
                item["spec"] = new JsonObject();
                item["status"] = new JsonObject();
                return item;
            }, null, "ns");
    }

    public static Command ServiceAccount() => Generator.Of(
        new Command("serviceaccount", "Create a service account with the specified name"), Words.Argument("NAME", "name of the object"),
        (arguments, words) => Generator.Object("v1", "ServiceAccount", words.Name(arguments)), "serviceaccount:", "sa");

    public static Command Deployment()
    {
        var image = new Option<string[]>("--image") { Description = "image name to run; can be repeated", HelpName = "IMAGE" };
        var replicas = new Option<int>("--replicas", "-r") { Description = "number of replicas to create", DefaultValueFactory = _ => 1 };
        var port = new Option<int?>("--port") { Description = "port that the container exposes" };
        return Generator.Of(new Command("deployment", "Create a deployment with the specified name") { image, replicas, port },
            Words.Argument("NAME", "name of the object, and optionally -- COMMAND [args...]"), (arguments, words) =>
            {
                var name = words.Name(arguments);
                var containers =
                    Words.Required(arguments,
                        image).Select(
                            (i, at) => Generator.Container(NameOf(i), i, words.After, at == 0 ? arguments.GetValue(port) : null));
                var labels = new JsonObject { ["app"] = name };
                var item = Generator.Object("apps/v1", "Deployment", name);
                item["metadata"]!["labels"] = labels.DeepClone();
                item["spec"] = new JsonObject
                {
                    ["replicas"] = arguments.GetValue(replicas),
                    ["selector"] = new JsonObject { ["matchLabels"] = labels.DeepClone() },
                    ["strategy"] = new JsonObject(),
                    ["template"] = new JsonObject
                    {
                        ["metadata"] = new JsonObject { ["labels"] = labels },
                        ["spec"] = new JsonObject { ["containers"] = new JsonArray([.. containers]) },
                    },
                };
                item["status"] = new JsonObject();
                return item;
            }, "deployment:", "deploy", "dep");
    }

    public static Command DisruptionBudget()
    {
        var selector = new Option<string>("--selector")
        {
            Description = "label selector of the pods, such as app=web",
            HelpName = "LABELS",
        };
        var least = new Option<string?>("--min-available") { Description = "minimum number or percentage of available pods" };
        var most = new Option<string?>("--max-unavailable") { Description = "maximum number or percentage of unavailable pods" };
        return Generator.Of(
            new Command("poddisruptionbudget", "Create a pod disruption budget with the specified name") { selector, least, most },
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var item = Generator.Object("policy/v1", "PodDisruptionBudget", words.Name(arguments));
                var pairs = Words.Required(arguments, selector).Split(',').Select(p => p.Split('=', 2));
                var spec = new JsonObject
                {
                    ["selector"] =
                    new JsonObject { ["matchLabels"] = new JsonObject(pairs.Select(p => KeyValuePair.Create(p[0], (JsonNode?)p[^1]))) }
                };
                if (arguments.GetValue(least) is { } stay) spec["minAvailable"] = Amount(stay);
                if (arguments.GetValue(most) is { } away) spec["maxUnavailable"] = Amount(away);
                item["spec"] = spec;
                return item;
            }, "poddisruptionbudgets:", "pdb");
    }

    public static JsonNode Amount(string text) =>
        int.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var number) ? number : text;

    private static string NameOf(string image) => image.Split('/')[^1].Split(':', '@')[0];
}
