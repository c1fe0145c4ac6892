using System.Collections.Concurrent;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Tracing;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>An image is on the node: the reference to start from, and whom it runs as.</summary>
/// <param name="Name">The full form of the name in the pod.</param>
/// <param name="Digest">Its digest reference in the same repository, or its ID if it was not pulled from there.</param>
public sealed record PresentImage(string Reference, ImageUser User, string Name, string Digest);

/// <summary>A container cannot start for now: the waiting reason for its status, and how long to leave it alone.</summary>
public sealed class StartException(string reason, string message, TimeSpan? retryAfter = null) : Exception(message)
{
    public string Reason { get; } = reason;

    /// <summary>Null: try again at the next opportunity.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;
}

/// <summary>Sees to it that a container's image is on the node, by its pull policy, with back-off between failures.</summary>
public sealed class ImagePuller(
    IImageService images, IReferencedObjects objects, BackOff backOff, IEventRecorder events, TimeProvider time, IPullSlots? slots,
    ImageAccess access, IImagePulls pulls)
{
    private sealed record Failure(DateTimeOffset At, string Reason, string Message);

    private readonly ConcurrentDictionary<string, Failure> _failures = new(StringComparer.Ordinal);

    /// <summary>The node's own credentials, in the order in which they are tried.</summary>
    internal IReadOnlyList<INodeKeyring> Keyrings { get; init; } = [];

    /// <summary>Returns the hosts that the runtime asks for the images of a registry, including its mirrors.</summary>
    internal Func<string, IReadOnlyList<RegistryHost>> HostsOf { get; init; } = _ => [];

    /// <summary>Whether the pull secrets of a pod are limited.</summary>
    public bool MultiTenant { get; init; } = true;

    /// <exception cref="StartException">It is not there, and why.</exception>
    public async Task<PresentImage> EnsureAsync(Pod pod, Container container, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken)
    {
        var (text, subject) = (container.Image ?? "", pod.Part(container.Name));
        using var step = TraceStep.Current?.Begin("pull", $"Pulls the image {text}.").OfContainer(container.Name);
        var name = ImageName.Parse(text) ?? throw Invalid(subject, text);
        var policy = container.ImagePullPolicy is { Length: > 0 } p ? p : name.IsLatest ? "Always" : "IfNotPresent";
        var (secrets, missingSecrets) = await SecretsAsync(pod, cancellationToken);
        var image = await FindAsync(subject, name, cancellationToken);
        if (image is not null && policy != "Always" && (access.Verification.Exempts(text) || await MayUseAsync(image)))
        {
            events.Event(subject, "Normal", "Pulled",
                $"Container image \"{text}\" already present on machine and can be accessed by the pod");
            step?.Say($"Finds the image {text} on the node, so it need not be pulled.");
            return Present(name, image);
        }
        if (policy == "Never")
        {
            var missing = $"Container image \"{text}\" is not present with pull policy of Never";
            events.Event(subject, "Warning", "ErrImageNeverPull", missing);
            throw new StartException("ErrImageNeverPull", missing);
        }
        try
        {
            return await PullAsync(new PullAttempt(pod, name, null, sandbox), subject, text, secrets, cancellationToken);
        }
        catch (StartException e) when (e.Reason == "ErrImagePull" && missingSecrets.Count > 0)
        {
            events.Event(pod, "Warning", "FailedToRetrieveImagePullSecret",
                $"Unable to retrieve some image pull secrets ({string.Join(", ", missingSecrets)}); "
                + "attempting to pull the image may not succeed.");
            throw;
        }

        async Task<bool> MayUseAsync(Cri.Image present) => await pulls.IsRecordedAsync(present, cancellationToken)
            && await access.AllowsAsync(pod, name, present.Id, () => ProofsAsync(pod, name, secrets, cancellationToken));
    }

    private StartException Invalid(IKubeObject subject, string text)
    {
        var message = $"Failed to apply default image tag \"{text}\": couldn't parse image name \"{text}\": {ImageName.WhyInvalid(text)}";
        events.Event(subject, "Warning", "InspectFailed", message);
        return new StartException("InvalidImageName", message, TimeSpan.FromMinutes(1));
    }

    private async Task<Cri.Image?> FindAsync(IKubeObject subject, ImageName name, CancellationToken cancellationToken)
    {
        try
        {
            var image = await images.ImageStatusAsync(name.ToString(), cancellationToken);
            if (image is null || await pulls.EnsureIntactAsync(image, cancellationToken)) return image;
            events.Event(subject, "Warning", "ImageDamaged",
                $"The files of image \"{name}\" are damaged; it must be pulled or loaded again");
            return null;
        }
        catch (RuntimeException e)
        {
            var message = $"Failed to inspect image \"{name}\": {e.Message}";
            events.Event(subject, "Warning", "InspectFailed", message);
            throw new StartException("ImageInspectError", message, TimeSpan.FromSeconds(10));
        }
    }

    private async Task<PresentImage> PullAsync(PullAttempt pull, IKubeObject subject, string text, IReadOnlyList<Secret> secrets,
        CancellationToken cancellationToken)
    {
        var key = $"{pull.Pod.Uid}/image/{text}";
        if (_failures.TryGetValue(key, out var failure) && backOff.Remaining(key, failure.At) is var wait && wait > TimeSpan.Zero)
        {
            events.Event(subject, "Normal", "BackOff", $"Back-off pulling image \"{text}\"");
            TraceStep.Current?.Fail($"Back-off pulling image \"{text}\": {failure.Message}");
            throw new StartException("ImagePullBackOff", $"Back-off pulling image \"{text}\": {failure.Reason}: {failure.Message}", wait);
        }
        events.Event(subject, "Normal", "Pulling", $"Pulling image \"{text}\"");
        var asked = time.GetTimestamp();
        using var slot = slots is null ? null : await slots.EnterAsync(pull.Pod, cancellationToken);
        try
        {
            var started = time.GetTimestamp();
            var image = await PullWithCredentialsAsync(pull, secrets, cancellationToken);
            events.Event(subject, "Normal", "Pulled",
                $"Successfully pulled image \"{text}\" in {Seconds(started)} ({Seconds(asked)} including waiting). Image size: {image.Size} bytes.");
            Forget(key);
            return Present(pull.Name, image);
        }
        catch (RuntimeException e)
        {
            var error = e.Code == "Unknown" ? e.Detail : e.Message;
            events.Event(subject, "Warning", "Failed", $"Failed to pull image \"{text}\": {error}");
            var (reason, message) = PullErrors.Explain(text, error);
            failure = new Failure(time.GetUtcNow(), reason, message);
            _failures[key] = failure;
            backOff.Next(key, failure.At);
            throw new StartException(reason, message, backOff.Remaining(key, failure.At));
        }
    }

    /// <summary>Drops what is remembered about a pod that is gone.</summary>
    public void ForgetPod(string podUid)
    {
        access.Forget(podUid);
        foreach (var key in _failures.Keys.Where(k => k.StartsWith(podUid + "/", StringComparison.Ordinal))) Forget(key);
    }

    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task ForgetRemovedImagesAsync(CancellationToken cancellationToken) =>
        access.ForgetImagesExcept((await images.ListImagesAsync(cancellationToken)).Select(image => image.Id), time.GetUtcNow());

    private void Forget(string key)
    {
        _failures.TryRemove(key, out _);
        backOff.Forget(key);
    }

    private async Task<IReadOnlyList<Cri.AuthConfig>> ProofsAsync(Pod pod, ImageName name, IReadOnlyList<Secret> secrets,
        CancellationToken cancellationToken)
    {
        var mirrors = await MirrorLoginsAsync(pod, name, cancellationToken);
        var ofNode = mirrors.Logins.Concat(await NodeCredentialsAsync(pod, name, cancellationToken));
        return [.. PullSecrets.For(name, secrets), .. ofNode.Select(c => c.Account).OfType<Cri.AuthConfig>()];
    }

    private Task<MirrorLogins> MirrorLoginsAsync(Pod pod, ImageName name, CancellationToken cancellationToken) =>
        MirrorLogins.FindAsync(name, HostsOf(name.Registry), atMirror => NodeCredentialsAsync(pod, atMirror, cancellationToken));

    private async Task<List<NodeCredential>> NodeCredentialsAsync(Pod pod, ImageName name, CancellationToken cancellationToken)
    {
        var found = new List<NodeCredential>();
        foreach (var keyring in Keyrings) found.AddRange(await keyring.FindAsync(pod, name, cancellationToken));
        return found;
    }

    /// <summary>Tries the node's logins for mirrors, the pod's pull secrets, and then the node's credentials. Unlike Kubernetes, it then
    /// tries without credentials if the pod has none, so that an expired <c>docker login</c> of root does not block public images.
    /// </summary>
    private async Task<Cri.Image> PullWithCredentialsAsync(PullAttempt pull, IReadOnlyList<Secret> secrets,
        CancellationToken cancellationToken)
    {
        RuntimeException? failure = null;
        var mirrors = await MirrorLoginsAsync(pull.Pod, pull.Name, cancellationToken);
        foreach (var login in mirrors.Logins)
        {
            if (await TryAsync(pull with { Credentials = login.Auth, Proof = login.Account }) is { } image) return image;
        }
        var ofPod = PullSecrets.For(pull.Name, secrets);
        foreach (var credentials in ofPod)
        {
            if (await TryAsync(pull with { Credentials = mirrors.ForRegistry(credentials), Proof = credentials }) is { } image)
                return image;
        }
        foreach (var login in await NodeCredentialsAsync(pull.Pod, pull.Name, cancellationToken))
        {
            if (await TryAsync(pull with { Credentials = mirrors.ForRegistry(login.Auth), Proof = login.Account }) is { } image)
                return image;
        }
        return (ofPod.Count == 0 ? await TryAsync(pull) : null) ?? throw failure!;

        async Task<Cri.Image?> TryAsync(PullAttempt attempt)
        {
            try
            {
                return await pulls.PullAsync(attempt, cancellationToken);
            }
            catch (RuntimeException e)
            {
                if (failure is null || attempt.Credentials is not null) failure = e;
                return null;
            }
        }
    }

    private async Task<(List<Secret> Found, List<string> Missing)> SecretsAsync(Pod pod, CancellationToken cancellationToken)
    {
        // A step of its own, because the pull can succeed despite its warnings.
        using var step = TraceStep.Current?.Begin("pull secrets", "Reads the pull secrets of the pod.", StepKind.Frame);
        var secrets = new List<Secret>();
        var missing = new List<string>();
        var references = (pod.Spec?.ImagePullSecrets ?? []).DistinctBy(s => s.Name).ToList();
        if (MultiTenant && references.Count > PullSecrets.MaxSecrets)
            events.Event(pod, "Warning", "FailedToRetrieveImagePullSecret",
                PullSecrets.Count.Refuse($"Only the first {PullSecrets.MaxSecrets} image pull secrets are used."));
        foreach (var reference in MultiTenant ? references.Take(PullSecrets.MaxSecrets) : references)
        {
            try
            {
                if (reference.Name is not { Length: > 0 } name) continue;
                if (await objects.SecretAsync(pod, name, cancellationToken) is { } secret) secrets.Add(secret);
                else missing.Add(name);
            }
            catch (ObjectUnavailableException)
            {
                missing.Add(reference.Name!);
            }
        }
        if (!MultiTenant) return (secrets, missing);
        var bytes = 0;
        var used = secrets.TakeWhile(secret => (bytes += PullSecrets.ContentOf(secret).Length) <= PullSecrets.MaxBytes).ToList();
        if (used.Count < secrets.Count)
            events.Event(pod, "Warning", "FailedToRetrieveImagePullSecret", PullSecrets.Size.Refuse(
                $"The image pull secrets exceed {PullSecrets.MaxBytes} bytes; {secrets[used.Count].Name} and those after it are not used."));
        return (used, missing);
    }

    private static PresentImage Present(ImageName name, Cri.Image image) =>
        new(image.Id, new ImageUser(image.Uid?.Value, image.Username), name.ToString(), name.RepoDigestOf(image) ?? image.Id);

    private string Seconds(long since)
    {
        var milliseconds = (long)time.GetElapsedTime(since).TotalMilliseconds;
        return milliseconds is > 0 and < 1000 ? $"{milliseconds}ms" : GoDuration.Format(TimeSpan.FromMilliseconds(milliseconds));
    }
}
