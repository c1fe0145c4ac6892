using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create job|cronjob</c>.</summary>
internal static class Jobs
{
    private const string NameAndCommand = "name of the object, and optionally -- COMMAND [args...]";

    public static Command Job()
    {
        var image = Image();
        var from = new Option<string?>("--from") { Description = "cron job whose template to use", HelpName = "cronjob/NAME" };
        return Generator.Of(new Command("job", "Create a job with the specified name") { image, from },
            Words.Argument("NAME", NameAndCommand), async (session, arguments, words, cancellation) =>
            {
                var name = words.Name(arguments);
                var source = arguments.GetValue(from);
                if (string.IsNullOrEmpty(source) == string.IsNullOrEmpty(arguments.GetValue(image)))
                    throw new CommandException("either --image or --from must be specified");
                var item = Generator.Object("batch/v1", "Job", name);
                if (string.IsNullOrEmpty(source)) item["spec"] = Spec(name, arguments.GetValue(image)!, words.After, "Never");
                else if (words.After.Count > 0) throw new CommandException("cannot specify --from and command");
                else item = JobOf(await CronJobAsync(session, source, cancellation), name);
                item["status"] = new JsonObject();
                return item;
            }, "job:");
    }

    public static Command CronJob()
    {
        var image = Image();
        var schedule = new Option<string>("--schedule") { Description = "schedule in cron format, such as '*/5 * * * *'" };
        var restart = new Option<string>("--restart")
        {
            Description = "restart policy of the pods",
            DefaultValueFactory = _ => "OnFailure",
            CompletionSources = { "OnFailure", "Never" },
        };
        return Generator.Of(new Command("cronjob", "Create a cron job with the specified name") { image, schedule, restart },
            Words.Argument("NAME", NameAndCommand), (arguments, words) =>
            {
                if (arguments.GetValue(image) is null && arguments.GetValue(schedule) is null)
                    throw new CommandException("required flag(s) \"image\", \"schedule\" not set");
                var name = words.Name(arguments);
                var item = Generator.Object("batch/v1", "CronJob", name);
                item["spec"] = new JsonObject
                {
                    ["schedule"] = Words.Required(arguments, schedule),
                    ["jobTemplate"] = new JsonObject
                    {
                        ["metadata"] = new JsonObject { ["name"] = name },
                        ["spec"] = Spec(name, Words.Required(arguments, image), words.After,
                            arguments.GetValue(restart) is [_, ..] policy ? policy : "OnFailure"),
                    },
                };
                item["status"] = new JsonObject();
                return item;
            }, "cronjob:", "cj");
    }

    /// <summary>A job like those that the cron job starts, marked as started by hand.</summary>
    internal static JsonObject JobOf(CronJob owner, string name)
    {
        var template = owner.Spec?.JobTemplate;
        var annotations = new Dictionary<string, string>(template?.Metadata?.Annotations ?? new Dictionary<string, string>());
        annotations.TryAdd("cronjob.kubernetes.io/instantiate", "manual");
        return ApiJson.ToDocument(new Job
        {
            ApiVersion = "batch/v1",
            Kind = "Job",
            Metadata = new ObjectMeta
            {
                Name = name,
                Labels = template?.Metadata?.Labels,
                Annotations = annotations,
                OwnerReferences =
                    [new() { ApiVersion = "batch/v1", Kind = "CronJob", Name = owner.Name, Uid = owner.Uid, Controller = true }],
            },
            Spec = template?.Spec,
        });
    }

    private static async Task<CronJob> CronJobAsync(ApiSession session, string source, CancellationToken cancellationToken)
    {
        var target = ResourceArguments.Parse([source], await ResourceCatalog.ReadAsync(session, cancellationToken))[0];
        if (target.Name is null) throw new CommandException("resource(s) were provided, but no name was specified");
        var item = await session.GetAsync(target.Type.Path(session.Namespace, target.Name), cancellationToken);
        return target.Type is { Group: "batch", Kind: "CronJob" }
            ? ApiJson.FromDocument<CronJob>(item)
            : throw new CommandException($"unknown object type *{target.Type.Version}.{target.Type.Kind}");
    }

    private static Option<string> Image() => new("--image") { Description = "image name to run", HelpName = "IMAGE" };

    private static JsonObject Spec(string name, string image, IReadOnlyList<string> command, string restartPolicy) => new()
    {
        ["template"] = new JsonObject
        {
            ["metadata"] = new JsonObject(),
            ["spec"] = new JsonObject
            {
                ["containers"] = new JsonArray(Generator.Container(name, image, command)),
                ["restartPolicy"] = restartPolicy,
            },
        },
    };
}
