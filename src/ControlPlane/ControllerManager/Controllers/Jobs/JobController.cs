using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Runs the pods of Jobs and counts how they end. Keys are Jobs and, with the prefix <c>Pod/</c>, pods without a Job
/// that still have the tracking finalizer.</summary>
public sealed class JobController : KeyedController
{
    private readonly ILister<Job> _jobs;
    private readonly OwnedObjects<Job, Pod> _pods;
    private readonly PodEndTimes _ends;
    private readonly Func<Pod, Pod> _trusted;
    private readonly JobMetrics _metrics;
    private readonly ConcurrentDictionary<string, (string Uid, JobBackoff Backoff)> _backoffs = new(StringComparer.Ordinal);

    /// <param name="trusted">Corrects a pod before it is counted, if its node may have changed it.</param>
    public JobController(ControllerContext context, PodEndTimes ends, Func<Pod, Pod> trusted)
        : base(context, "job-controller", retries: new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)))
    {
        var jobs = Watch<Job>();
        (_jobs, _ends, _metrics) = (jobs.Lister, ends, new JobMetrics(context.Metrics));
        _trusted = trusted;
        _pods = WatchOwned<Job, Pod>(j => j.Spec?.Selector, JobPods.TrackingFinalizer);
        // An older status does not count the pods that were released since, so their work would be done again.
        WaitForOwnWrites<Job>();
        WaitForOwnWrites<Pod>();
        EnqueueOnChange(jobs);
        jobs.AddHandler(updated: (_, job) => { if (job.IsBeingDeleted) EnqueueOrphans(job); }, deleted: EnqueueOrphans);
        Watch<Pod>().AddHandler(EnqueueIfOrphan, (_, pod) => EnqueueIfOrphan(pod));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (key.StartsWith(PodPrefix, StringComparison.Ordinal))
        {
            await ReleaseOrphanAsync(key[PodPrefix.Length..], cancellationToken);
            return;
        }
        if (_jobs.Get(key) is not { } job || !IsManagedHere(job))
        {
            _backoffs.TryRemove(key, out _);
            return;
        }
        var began = SteadyNow;
        // A finished Job adopts no pods.
        var (pods, upToDate) = JobVerdict.IsFinished(job.Status)
            ? ([.. _pods.Lister.OwnedBy(job)], true)
            : await _pods.ClaimAsync(job, cancellationToken);
        var (uid, backoff) = _backoffs.GetValueOrDefault(key);
        var plan = JobPlan.For(job, [.. pods.Select(_trusted)], _ends, upToDate, Now, uid == job.Uid ? backoff : default);
        // The deadline must hold even if the requests below keep failing.
        EnqueueAt(key, plan.CheckAgainAt);
        var applying = ApplyAsync(key, job, plan, cancellationToken);
        await applying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _metrics.Synced(job, plan, upToDate, applying.IsCompletedSuccessfully, SteadyNow - began);
        await applying;
    }

    private async Task ApplyAsync(string key, Job job, JobPlan plan, CancellationToken cancellationToken)
    {
        if (!Statuses.Same(job.Status, plan.Status))
        {
            await Client.Resource<Job>().UpdateStatusAsync(job with { Status = plan.Status }, cancellationToken);
            _metrics.StatusWritten(job, plan.Status);
        }
        if (plan.Backoff.Failures > 0) _backoffs[key] = (job.Uid, plan.Backoff);
        else _backoffs.TryRemove(key, out _);
        foreach (var (type, reason, message) in plan.Events) Events.Event(job, type, reason, message);
        var kept = await Task.WhenAll(plan.Release.Select(p => ReleaseAsync(p, cancellationToken)));
        var failure = plan.Delete.Count > 0
            ? await _pods.DeleteAsync(job, plan.Delete, cancellationToken)
            : await _pods.CreateAsync(job, plan.Create, cancellationToken);
        if (failure is not null) throw failure;
        if (kept.FirstOrDefault(e => e is not null) is { } error) throw error;
    }

    private async Task ReleaseOrphanAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Lister.Get(key) is not { } pod || !HasNoJob(pod) || WillBeAdopted(pod)) return;
        if (await ReleaseAsync(pod, cancellationToken) is { } error) throw error;
    }

    /// <returns>The error to throw if the pod has kept its finalizer.</returns>
    private Task<StatusException?> ReleaseAsync(Pod pod, CancellationToken cancellationToken) =>
        Client.Resource<Pod>().TryRemoveFinalizerAsync(pod, JobPods.TrackingFinalizer, cancellationToken);

    /// <summary>Enqueues the pods of a deleted Job, including those that it had not adopted yet.</summary>
    private void EnqueueOrphans(Job deleted)
    {
        foreach (var pod in _pods.Lister.ClaimableBy(deleted)) EnqueueIfOrphan(pod);
    }

    private void EnqueueIfOrphan(Pod pod)
    {
        if (HasNoJob(pod)) Queue.Add(PodPrefix + pod.Key);
    }

    private bool HasNoJob(Pod pod) => JobPods.HasTrackingFinalizer(pod) && _pods.OwnerOf(pod) is null;

    private bool WillBeAdopted(Pod pod) => pod.ControllerRef is null && !pod.IsBeingDeleted && pod.Labels.Count > 0
        && _jobs.InNamespace(pod.Namespace).Any(j => Adopts(j) && Selector.From(j.Spec?.Selector).Matches(pod.Labels));

    private static bool Adopts(Job job) => !job.IsBeingDeleted && IsManagedHere(job) && !JobVerdict.IsFinished(job.Status);

    private static bool IsManagedHere(Job job) => job.Spec?.ManagedBy is null or "" or "kubernetes.io/job-controller";
}
