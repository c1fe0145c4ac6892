using System.CommandLine;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk set image TYPE/NAME CONTAINER=IMAGE...</c>, where the container <c>*</c> stands for all.</summary>
internal sealed class SetImageCommand
{
    private readonly SetCommand _set = new("TYPE NAME or TYPE/NAME, then CONTAINER=IMAGE...", ChosenBy.Anything);

    public static Command Build()
    {
        var image = new SetImageCommand();
        return image._set.Verb(new Command("image", "Update the image of a pod template"), image.RunAsync);
    }

    private Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (query, pairs) = ObjectChoice.SplitChanges(_set.Choice.Query(arguments), "image", ObjectChoice.IsPair);
        var images = KeyValues.Pairs(pairs, "image");
        if (images.Count == 0) throw new CommandException("at least one image update is required");
        if (images.Count > 1 && images.ContainsKey(SetCommand.AllContainers))
            throw new CommandException(
                "all containers are already specified by *, but saw more than one container_name=container_image pairs");
        return SetCommand.ForEachAsync(session, query, (objects, chosen) =>
        {
            var spec = SetCommand.SpecOf(chosen);
            var all = SetCommand.Matching(spec, SetCommand.AllContainers);
            foreach (var name in images.Keys.Except([SetCommand.AllContainers, .. all.Select(c => c.Name)]))
                objects.Failures.Add(new CommandException($"error: unable to find container named \"{name}\""));
            spec = SetCommand.With(spec, all, container =>
                (images.GetValueOrDefault(container.Name) ?? images.GetValueOrDefault(SetCommand.AllContainers)) is { } image
                    ? container with { Image = image is "" ? null : image }
                    : container);
            return _set.SaveAsync(session, arguments, chosen, spec, "image updated", "failed to patch image update to pod template:",
                cancellationToken);
        }, cancellationToken);
    }
}
