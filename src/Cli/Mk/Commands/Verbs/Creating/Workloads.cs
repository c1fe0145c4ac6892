using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create namespace|serviceaccount|deployment|poddisruptionbudget</c>.</summary>
internal static partial class Workloads
{
    public static Command Namespace()
    {
        return Generator.Of(new Command("namespace", "Create a namespace with the specified name"),
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var item = Generator.Object("v1", "Namespace", Generator.RequiredName(arguments, words));
                item["spec"] = new JsonObject();
                item["status"] = new JsonObject();
                return item;
            }, null, "ns");
    }

    public static Command ServiceAccount() => Generator.Of(
        new Command("serviceaccount", "Create a service account with the specified name"), Words.Argument("NAME", "name of the object"),
        (arguments, words) => Generator.Object("v1", "ServiceAccount", Generator.RequiredName(arguments, words)), "serviceaccount:", "sa");

    public static Command Deployment()
    {
        var image = new Option<string[]>("--image") { Description = "image name to run; can be repeated", HelpName = "IMAGE" };
        var replicas = new Option<int>("--replicas", "-r") { Description = "number of replicas to create", DefaultValueFactory = _ => 1 };
        var port = new Option<int?>("--port") { Description = "port that the container exposes" };
        return Generator.Of(new Command("deployment", "Create a deployment with the specified name") { image, replicas, port },
            Words.Argument("NAME", "name of the object, and optionally -- COMMAND [args...]"), (arguments, words) =>
            {
                List<string> images = [.. CommaLists.Split(Words.Required(arguments, image))];
                var name = words.Name(arguments);
                if (images.Count > 1 && words.After.Count > 0)
                    throw new CommandException("cannot specify multiple --image options and command");
                var exposed = arguments.GetValue(port) < 0 ? null : arguments.GetValue(port);
                var containers = images.Select((i, at) => Generator.Container(NameOf(i), i, words.After, at == 0 ? exposed : null));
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
                var item = Generator.Object("policy/v1", "PodDisruptionBudget", Generator.RequiredName(arguments, words));
                if (arguments.GetValue(selector) is not { } pods || string.IsNullOrWhiteSpace(pods))
                    throw new CommandException("a selector must be specified");
                var (member, flag, amount) = (arguments.GetValue(least) ?? "", arguments.GetValue(most) ?? "") switch
                {
                    ("", "") => throw new CommandException("one of min-available or max-unavailable must be specified"),
                    (var stay, "") => ("minAvailable", "min-available", stay),
                    ("", var away) => ("maxUnavailable", "max-unavailable", away),
                    _ => throw new CommandException("min-available and max-unavailable cannot be both specified"),
                };
                if (!NumberOrPercentage().IsMatch(amount)) throw new CommandException($"invalid format specified for {flag}");
                item["spec"] = new JsonObject { ["selector"] = LabelSelector(pods), [member] = Amount(amount) };
                return item;
            }, "poddisruptionbudgets:", "pdb");
    }

    public static JsonNode Amount(string text) =>
        int.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var number) ? number : text;

    private static JsonObject LabelSelector(string text)
    {
        var (labels, expressions) = (new JsonObject(), new JsonArray());
        try
        {
            foreach (var term in Selector.Parse(text).Requirements)
            {
                if (term.Operator is SelectorOperator.Gt or SelectorOperator.Lt)
                    throw new CommandException($"\"{term.Operator.ToString().ToLowerInvariant()}\" isn't supported in label selectors");
                if (term is { IsEqualityForm: true, Operator: SelectorOperator.NotIn })
                    throw new CommandException("\"!=\" is not a valid label selector operator");
                if (term.IsEqualityForm)
                {
                    labels[term.Key] = term.Values[0];
                    continue;
                }

                var values = Generator.List(term.Values.Order(StringComparer.Ordinal));
                expressions.Add((JsonNode)new JsonObject { ["key"] = term.Key, ["operator"] = $"{term.Operator}", ["values"] = values });
            }
        }
        catch (FormatException e)
        {
            throw new CommandException($"couldn't parse the selector string \"{text}\": {e.Message}");
        }

        return new JsonObject { ["matchLabels"] = labels, ["matchExpressions"] = expressions };
    }

    /// <summary>Dots and underscores are not valid in the name of a container. A random suffix keeps the changed names distinct.</summary>
    private static string NameOf(string image)
    {
        var name = image.Split('/')[^1].Split(':', '@')[0];
        return name.AsSpan().ContainsAny('_', '.')
            ? $"{name.Replace('_', '-').Replace('.', '-')}-{RandomNumberGenerator.GetString("bcdfghjklmnpqrstvwxz2456789", 5)}"
            : name;
    }

    [GeneratedRegex(@"^[0-9]+%?\z")]
    private static partial Regex NumberOrPercentage();
}
