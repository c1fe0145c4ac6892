using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Meta.Validation;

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
            var list = CommaLists.Split(arguments.GetValue(ports)).Select(Port).ToList();
            if (type != "ClusterIP" && arguments.GetValue(nodePort) is not 0 and var fixedPort)
                list.ForEach(p => p["nodePort"] = fixedPort);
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
                var (host, name) = (Words.Required(arguments, target), words.Name(arguments));
                var spec = Spec(name, "ExternalName");
                spec["externalName"] = NameRules.Dns1123Subdomain(host.TrimEnd('.')) is null
                    ? host
                    : throw new CommandException($"invalid service external name {host}");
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
        if (!ushort.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var port))
            throw new CommandException($"invalid port \"{parts[0]}\": not a number between 0 and 65535");
        var isNumber = long.TryParse(parts[^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        if (parts.Length > 1 && (isNumber ? NameRules.PortNumber(number) : NameRules.PortName(parts[1])) is { } problem)
            throw new CommandException(problem.Replace(NameRules.Separator, ",", StringComparison.Ordinal));
        JsonNode target = isNumber ? number : parts[^1];
        return new JsonObject { ["name"] = text.Replace(':', '-'), ["port"] = (int)port, ["protocol"] = "TCP", ["targetPort"] = target };
    }
}
