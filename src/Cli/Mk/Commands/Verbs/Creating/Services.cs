using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create service clusterip|nodeport|loadbalancer|externalname</c>.</summary>
internal static class Services
{
    public static Command All()
    {
        var command = new Command("service", "Create a service using a specified subcommand")
        {
            Of("clusterip", "ClusterIP"), Of("nodeport", "NodePort"), Of("loadbalancer", "LoadBalancer"), ExternalName(),
        };
        command.Aliases.Add("svc");
        return command;
    }

    private static Command Of(string word, string type)
    {
        var ports = new Option<string[]>("--tcp") { Description = "PORT[:TARGET-PORT]", HelpName = "PORTS" };
        var address = new Option<string?>("--clusterip") { Description = "ClusterIP to assign; None creates a headless service" };
        var nodePort = new Option<int>("--node-port") { Description = "port used to expose the service on each node" };
        var command = new Command(word, $"Create a {type} service") { ports };
        command.Options.Add(type == "ClusterIP" ? address : nodePort);
        return Generator.Of(command, Words.Argument("NAME", "name of the object"), (arguments, words) =>
        {
            var name = words.Name(arguments);
            var spec = Spec(name, type);
            var list = (arguments.GetValue(ports) ?? []).SelectMany(p => p.Split(',')).Select(Port).ToList();
            if (type == "NodePort" && arguments.GetValue(nodePort) is > 0 and var fixedPort) list.ForEach(p => p["nodePort"] = fixedPort);
            if (list.Count > 0) spec["ports"] = new JsonArray([.. list]);
            else if (type != "ClusterIP" || arguments.GetValue(address) != "None")
                throw new CommandException("at least one tcp port specifier must be provided");
            if (type == "ClusterIP" && arguments.GetValue(address) is { } ip) spec["clusterIP"] = ip;
            return Service(name, spec);
        }, type + " service:");
    }

    private static Command ExternalName()
    {
        var target = new Option<string>("--external-name") { Description = "external name of the service", HelpName = "NAME" };
        return Generator.Of(new Command("externalname", "Create an ExternalName service") { target },
            Words.Argument("NAME", "name of the object"), (arguments, words) =>
            {
                var name = words.Name(arguments);
                var spec = Spec(name, "ExternalName");
                spec["externalName"] = Words.Required(arguments, target);
                return Service(name, spec);
            }, "ExternalName service:");
    }

    private static JsonObject Spec(string name, string type) => new() { ["selector"] = new JsonObject { ["app"] = name }, ["type"] = type };

    private static JsonObject Service(string name, JsonObject spec)
    {
        var item = Generator.Object("v1", "Service", name);
        item["metadata"]!["labels"] = new JsonObject { ["app"] = name };
        item["spec"] = spec;
        item["status"] = new JsonObject { ["loadBalancer"] = new JsonObject() };
        return item;
    }

    private static JsonObject Port(string text)
    {
        var parts = text.Split(':', 2);
        if (!int.TryParse(parts[0], CultureInfo.InvariantCulture, out var port)) throw new CommandException($"invalid port: {text}");
        JsonNode target = int.TryParse(parts[^1], CultureInfo.InvariantCulture, out var number) ? number : parts[^1];
        return new JsonObject { ["name"] = text.Replace(':', '-'), ["port"] = port, ["protocol"] = "TCP", ["targetPort"] = target };
    }
}
