using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Creating;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.Cli.Mk.Commands.Verbs.Running;

/// <summary>The flags of <c>mk run</c> that describe the pod.</summary>
internal sealed class PodFlags
{
    private static readonly string[] RestartPolicies = ["Always", "OnFailure", "Never"];
    private static readonly string[] PullPolicies = ["Always", "IfNotPresent", "Never"];

    private readonly Option<string> _image = new("--image") { Description = "image for the container to run", HelpName = "IMAGE" };
    private readonly Option<string?> _pull =
        new("--image-pull-policy") { Description = "when to pull", CompletionSources = { PullPolicies } };
    private readonly Option<string[]> _env = new("--env") { Description = "environment variable; can be repeated", HelpName = "KEY=VALUE" };
    private readonly Option<string?> _labels = new("--labels", "-l") { Description = "labels of the pod (default: run=NAME)" };
    private readonly Option<string[]> _annotations = new("--annotations") { Description = "annotation of the pod", HelpName = "KEY=VALUE" };
    private readonly Option<bool> _command =
        new("--command") { Description = "use the extra arguments as the command instead of its args" };
    private readonly Option<bool> _privileged = new("--privileged") { Description = "run the container in privileged mode" };
    private readonly Option<bool> _tty = new("--tty", "-t") { Description = "allocate a TTY for the container" };
    private readonly Option<string> _restart = new("--restart")
    {
        Description = "restart policy; with Never, an attached container's exit code is returned",
        DefaultValueFactory = _ => "Always",
        CompletionSources = { RestartPolicies },
    };

    public Option<string?> Port { get; } = new("--port") { Description = "port that the container exposes" };

    public Option<bool> Stdin { get; } = new("--stdin", "-i") { Description = "keep stdin open on the container, and attach to it" };

    public Option<bool> LeaveStdinOpen { get; } = new("--leave-stdin-open") { Description = "do not close stdin after the first attach" };

    public Command AddTo(Command command)
    {
        Option[] all = [_image, _pull, _env, _labels, _annotations, _command, _privileged, Port, _restart, Stdin, _tty, LeaveStdinOpen];
        foreach (var option in all) command.Add(option);
        return command;
    }

    public JsonObject Build(ParseResult arguments, Words words)
    {
        var image = Words.Required(arguments, _image);
        if (words.Before is not [var name, ..]) throw new CommandException("NAME is required for run");
        if (image.Length == 0) throw new CommandException("--image is required");
        if (!ImageName.IsValid(image)) throw new CommandException($"invalid image name \"{image}\": invalid reference format");
        if (arguments.GetValue(_tty) && !arguments.GetValue(Stdin))
            throw new CommandException("-i/--stdin is required for containers with -t/--tty=true");
        var restart = arguments.GetValue(_restart) is [_, ..] policy ? policy : "Always";
        if (!RestartPolicies.Contains(restart))
            throw new CommandException($"invalid restart policy: {restart}, valid values are: {string.Join(", ", RestartPolicies)}");
        if (arguments.GetValue(_pull) is [_, ..] pull && !PullPolicies.Contains(pull))
            throw new CommandException($"invalid image pull policy: {pull}, valid values are: {string.Join(", ", PullPolicies)}");
        if (arguments.GetValue(Port) is [_, ..] port && !int.TryParse(port, CultureInfo.InvariantCulture, out _))
            throw new CommandException("--port must be a number");
        if (name.Length == 0) throw new CommandException("Parameter: name is required");
        var item = Generator.Object("v1", "Pod", name);
        item["metadata"]!["labels"] = Labels(arguments, name).ToJson();
        if (arguments.GetValue(_annotations) is [_, ..] annotations)
            item["metadata"]!["annotations"] = KeyValues.Pairs(annotations, "annotations").ToJson();
        item["spec"] = new JsonObject
        {
            ["containers"] = new JsonArray(Container(arguments, name, image, [.. words.Before.Skip(1), .. words.After])),
            ["dnsPolicy"] = "ClusterFirst",
            ["restartPolicy"] = restart,
        };
        item["status"] = new JsonObject();
        return item;
    }

    /// <summary>The Service of <c>--expose</c>. It has labels only if they are given by a flag.</summary>
    public JsonObject Service(ParseResult arguments, string name) =>
        new ExposedService(name, Labels(arguments, name), [ExposedService.ParsePort(arguments.GetValue(Port)!)])
        {
            Labels = string.IsNullOrEmpty(arguments.GetValue(_labels)) ? null : Labels(arguments, name),
        }.ToJson();

    private Dictionary<string, string> Labels(ParseResult arguments, string name) =>
        arguments.GetValue(_labels) is { Length: > 0 } text ? KeyValues.Labels(text) : new() { ["run"] = name };

    private JsonObject Container(ParseResult arguments, string name, string image, IReadOnlyList<string> extra)
    {
        var container = Generator.Container(name, image, [],
            arguments.GetValue(Port) is [_, ..] port ? ExposedService.ParsePort(port) : null);
        if (extra.Count > 0)
            container[arguments.GetValue(_command) ? "command" : "args"] = new JsonArray([.. extra.Select(w => (JsonNode)w)]);
        if (arguments.GetValue(_env) is [_, ..] variables) container["env"] = new JsonArray([.. variables.Select(Variable)]);
        if (arguments.GetValue(_pull) is [_, ..] pull) container["imagePullPolicy"] = pull;
        if (arguments.GetValue(_privileged)) container["securityContext"] = new JsonObject { ["privileged"] = true };
        if (arguments.GetValue(Stdin)) container["stdin"] = true;
        if (arguments.GetValue(Stdin) && !arguments.GetValue(LeaveStdinOpen)) container["stdinOnce"] = true;
        if (arguments.GetValue(_tty)) container["tty"] = true;
        return container;
    }

    private static JsonObject Variable(string text)
    {
        if (text.Split('=', 2) is not [var name, var value] || NameRules.EnvVarName(name) is not null)
            throw new CommandException($"invalid env: {text}");
        return value.Length == 0 ? new JsonObject { ["name"] = name } : new JsonObject { ["name"] = name, ["value"] = value };
    }
}
