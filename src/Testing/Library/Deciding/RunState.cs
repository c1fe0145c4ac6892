using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Deciding;

/// <summary>What the driver tells a <see cref="RunMachine"/> with every input.</summary>
/// <param name="User">That of the operator.</param>
internal sealed record Situation(string User)
{
    /// <summary>The time that the run has had to work in. It passes more slowly on a busy machine, and all timeouts use it.</summary>
    public TimeSpan Now { get; init; }

    /// <summary>The real time since the run began. The operator's timers and the scenario's own waits use it.</summary>
    public TimeSpan Elapsed { get; init; }

    public bool IsReady { get; init; }

    /// <summary>Null unless it is the operator's pod that is not ready.</summary>
    public string? WhyNotReady { get; init; }

    /// <summary>For each time that the operator has ended by itself, the line that best says why.</summary>
    public IReadOnlyList<string> Exits { get; init; } = [];

    /// <summary>Whether the trial's fault has fired. It is up to date with each <see cref="Rested"/> and <see cref="SequenceRead"/>.
    /// </summary>
    public bool HasFired { get; init; }
}

/// <summary>What the activities of one run share.</summary>
/// <param name="trial">Null for a run without faults.</param>
/// <param name="start">The sequence number of the last write before the operator was started.</param>
/// <param name="waitTimeout">That of the scenario's own waits; infinite if it is negative.</param>
internal sealed class RunState(Experiment experiment, Trial? trial, long start, TimeSpan waitTimeout)
{
    /// <summary>After so many exits, an operator is in a crash loop. Some exit once on purpose, when they have made a certificate.
    /// </summary>
    public const int MaxExitsAtStart = 4, MaxExitsInOneWait = 6;

    /// <summary>A run is taken to be in an endless loop after this many times its usual number of writes, and <see cref="SpareWrites"/>.
    /// </summary>
    public const int LoopFactor = 10, SpareWrites = 500;

    private TimeSpan? _computingSince;

    public Experiment Experiment => experiment;

    public ExploreOptions Options => experiment.Options;

    /// <summary>The values to hide in differences.</summary>
    public SecretValues Secrets { get; init; } = new();

    public Trial? Trial => trial;

    public long Start => start;

    public TimeSpan WaitTimeout => waitTimeout;

    /// <summary>How long a restarted operator has to act.</summary>
    public TimeSpan ReactionTime => Options.Patience * 0.2;

    public Situation Seen { get; set; } = new("");

    /// <summary>See <see cref="Experiment.Watches"/>.</summary>
    public bool? Watches { get; set; } = experiment.Watches;

    /// <summary>See <see cref="Experiment.AlwaysComputes"/>.</summary>
    public bool AlwaysComputes { get; private set; } = experiment.AlwaysComputes;

    /// <summary>What the first run has learned at each start of a program: one list, or two with an upgrade.</summary>
    public List<IReadOnlyList<string>> Watched { get; } = [];

    /// <summary>The sequence number of the last write before the scenario.</summary>
    public long ScenarioStart { get; set; } = long.MaxValue;

    /// <summary>That of the last write before the new operator was started, or null.</summary>
    public long? UpgradeStart { get; set; }

    /// <summary>When the scenario has taken too long. Null while it waits for the search, and when it is not running.</summary>
    public TimeSpan? ScenarioDeadline { get; set; }

    public List<Pause> Pauses { get; } = [];

    /// <summary>It has its state even if that is not compared. An upgrade is judged against it.</summary>
    public Pause? LastPause { get; set; }

    /// <summary>Why a wait between two steps has failed. That is the reason for the failure of the scenario.</summary>
    public Failure? FailedPause { get; set; }

    /// <summary>Whether the fault holds nothing back any more, or never will.</summary>
    public bool IsFaultOver { get; set; } = trial is null or { Fault: null } or { Handling: Handling.None };

    /// <summary>The sequence number at which the fault was over.</summary>
    public long FaultEnd { get; set; }

    /// <summary>Whether a fault that lasts through a pause is waiting for the next step.</summary>
    public bool AwaitsNextStep { get; set; }

    /// <summary>Whether that step was taken while the fault lasted.</summary>
    public bool HasSpannedStep { get; set; }

    /// <summary>Whether the run only waits from now on, so that another can have its share of the processors.</summary>
    public bool IsIdle { get; set; }

    /// <summary>Whether a wrong state is followed by <see cref="Resyncing"/>.</summary>
    public bool MayResync => experiment.IsConfirming && trial is not null && Seen.HasFired;

    /// <summary>The sequence number of the last write before that restart, or null.</summary>
    public long? ResyncStart { get; set; }

    /// <inheritdoc cref="Outcome.Heals"/>
    public bool? Heals { get; set; }

    public bool IsComputing => _computingSince is not null && !AlwaysComputes;

    public void ForgetComputing() => _computingSince = null;

    public Until After(TimeSpan pause)
    {
        var end = Seen.Elapsed + pause;
        return new(() => Seen.Elapsed >= end);
    }

    /// <summary>Whether a silent operator is still at work. One that computes for the whole timeout is taken never to stop.</summary>
    public bool IsAtWork(Rested rested)
    {
        _computingSince = rested.IsComputing ? _computingSince ?? Seen.Now : null;
        AlwaysComputes |= Seen.Now - _computingSince >= Options.Timeout;
        return rested.IsComputing && !AlwaysComputes;
    }
}
