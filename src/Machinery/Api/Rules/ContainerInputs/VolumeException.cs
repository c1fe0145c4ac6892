namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>A volume cannot be set up or removed; the message is what the event or the log says.</summary>
public sealed class VolumeException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the message is that of a FailedMount event, and needs no prefix.</summary>
    public bool IsComplete { get; private init; }

    /// <summary>A step of mounting has failed, such as <c>MountVolume.SetUp</c>.</summary>
    public static VolumeException InStep(string step, string volume, string problem, Exception? inner = null) =>
        new($"{step} failed for volume \"{volume}\" : {problem}", inner) { IsComplete = true };

    /// <summary>It is not known what is to be mounted.</summary>
    public static VolumeException Unprocessed(string volume, Exception reason) => new(
        $"Unable to attach or mount volumes: unmounted volumes=[{volume}], unattached volumes=[], failed to process volumes=[{volume}]: "
        + reason.Message, reason);
}
