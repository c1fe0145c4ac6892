using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Sends the container of a session when it can start, and again whenever it changes.</summary>
internal sealed class SessionStream(LocalSession session, StorageParts storage, HttpResponse response, TestingJson json)
{
    /// <summary>The pod may never come: a quota can refuse it, or a webhook of the very program that waits.</summary>
    private static readonly TimeSpan MaxPodWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1), Pause = TimeSpan.FromMilliseconds(50);
    private static readonly string[] CoreResources = ["pods", "secrets", "configmaps", "serviceaccounts", "services"];

    private readonly CachedObjects _objects = new(storage.Reader);
    private readonly long _start = Stopwatch.GetTimestamp();
    private List<string> _notices = [], _sentNotices = [];
    private byte[]? _sentContainer;

    /// <summary>Whether controllers create pods for the workload. The start then waits for one, as some programs read their own.</summary>
    public required bool ExpectsPod { get; init; }

    /// <summary>Has the certificates of a pod issued, and returns the reason if that is not possible yet.</summary>
    public required Func<Pod, CancellationToken, Task<string?>> ProvideSecrets { get; init; }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(PodSources sources, Uri server, CancellationToken cancellationToken)
    {
        var resolver = new ContainerResolver(session, _objects, sources, server, notice => _notices.Add(notice));
        var watched = CoreResources.Select(resource => (Group: "", Resource: resource))
            .Concat(WebhookPorts.Callers.Select(caller => (caller.Group, caller.Resource)))
            .Append((session.Workload.Kind.Group, Resource: session.Workload.Kind.Plural));
        var changes = new ChangeSignal(storage.Caches, [.. watched.Select(r => storage.Reader.Resource(r.Group, r.Resource))],
            TimeProvider.System);
        response.ContentType = "application/json";
        await SendAsync(Encode(new(Id: session.Id)), cancellationToken);
        while (true)
        {
            var line = await ResolveAsync(resolver, cancellationToken) is { } container ? Encode(new(Container: container)) : null;
            foreach (var notice in _notices.Except(_sentNotices, StringComparer.Ordinal))
                await SendAsync(Encode(new(Notice: notice)), cancellationToken);
            (_sentNotices, _notices) = (_notices, []);
            if (line is not null && !line.AsSpan().SequenceEqual(_sentContainer)) await SendAsync(_sentContainer = line, cancellationToken);
            await Task.Delay(Pause, cancellationToken);
            await changes.WaitAsync(_sentContainer is null ? RetryInterval : Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }

    /// <returns>Null if something is missing.</returns>
    private async Task<PodContainer?> ResolveAsync(ContainerResolver resolver, CancellationToken cancellationToken)
    {
        var isStarting = _sentContainer is null;
        var hint = isStarting ? await ProvideSecrets(session.Pod, cancellationToken) : null;
        if (isStarting) await storage.Served.CatchUpAsync(cancellationToken);
        var hasPod = await FollowWorkloadAsync(cancellationToken);
        try
        {
            var container = await resolver.ResolveAsync(cancellationToken);
            if (!isStarting || !ExpectsPod || WhatPodLacks(hasPod, container.PodName) is not { } problem) return container;
            if (Stopwatch.GetElapsedTime(_start) < MaxPodWait) return null;
            _notices.Add(problem);
            return container;
        }
        catch (ContainerConfigException e)
        {
            var state = isStarting ? "waiting to start" : "the container is not updated";
            _notices.Add($"{state}: {e.Message}{(hint is null ? "" : $". {hint}")}");
            return null;
        }
    }

    /// <returns>Null if the program can start in the session's pod.</returns>
    private string? WhatPodLacks(bool hasPod, string name)
    {
        if (!hasPod) return $"{session.Workload} has no pod, so the pod name {name} is made up; kubectl get events shows why";
        if (!session.Workload.IsCurrent(session.Pod))
            return $"{session.Workload} has no pod of its current template, so the program takes the name of the older pod {name}";
        return LacksNodeName() ? $"the pod {name} has not been scheduled, so spec.nodeName is empty" : null;
    }

    /// <summary>Updates the session. It starts in a pod of the current template, and keeps that pod for as long as it exists.</summary>
    /// <returns>Whether the workload has a pod.</returns>
    private async Task<bool> FollowWorkloadAsync(CancellationToken cancellationToken)
    {
        var (workload, kind) = (session.Workload, session.Workload.Kind);
        var stored = (await _objects.SnapshotAsync(kind.Group, kind.Plural, cancellationToken)).Find(workload.Namespace, workload.Name);
        if (stored is null) _notices.Add($"{workload} has been deleted");
        else session.Workload = workload = kind.Read(stored);

        var pods = (await _objects.SnapshotAsync("", "pods", cancellationToken)).InNamespace(workload.Namespace)
            .Where(p => workload.Selector?.Matches(p.Labels) ?? p.Name == workload.Name)
            .OrderBy(p => p.Name != session.Pod.Name)
            .Select(p => p.As<Pod>()).Where(p => workload.Owns(p) && p.IsActive);
        var pod = (_sentContainer is null ? pods.FirstOrDefault(workload.IsCurrent) : null) ?? pods.FirstOrDefault();
        var template = workload.Template;
        session.Pod = pod is null
            ? template with { Metadata = template.Metadata! with { Name = session.Pod.Name, Uid = session.Pod.Uid } }
            : pod with { Spec = template.Spec! with { NodeName = pod.Spec?.NodeName } };
        return pod is not null;
    }

    private bool LacksNodeName() => string.IsNullOrEmpty(session.Pod.Spec?.NodeName) && session.Pod.Condition("PodScheduled") is null
        && session.Pod.Spec.FindContainer(session.ContainerName)?.Env
            ?.Any(v => v.ValueFrom?.FieldRef?.FieldPath == "spec.nodeName") == true;

    private byte[] Encode(SessionLine line) => [.. JsonSerializer.SerializeToUtf8Bytes(line, json.Of<SessionLine>()), (byte)'\n'];

    private async Task SendAsync(byte[] line, CancellationToken cancellationToken)
    {
        await response.Body.WriteAsync(line, cancellationToken);
        await response.Body.FlushAsync(cancellationToken);
    }
}
