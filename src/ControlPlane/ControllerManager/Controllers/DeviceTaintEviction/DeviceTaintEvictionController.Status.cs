using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;

/// <summary>Writes the progress of its evictions to the status of each DeviceTaintRule.</summary>
internal sealed partial class DeviceTaintEvictionController
{
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    /// <summary>By the UID of a rule, how many pods it has evicted.</summary>
    private readonly ConcurrentDictionary<string, int> _evicted = new(StringComparer.Ordinal);

    private async Task ReportAsync(DeviceTaintRule rule, CancellationToken cancellationToken)
    {
        var published = _slices.List().GroupBy(PoolOf).SelectMany(DeviceEvictionDeadline.Newest)
            .Sum(slice => (slice.Devices ?? []).Count(device => DeviceTaints.Selects(rule, slice.Driver, slice.Pool!.Name, device.Name)));
        var allocated = _claims.List().SelectMany(DevicesOf).Count(device => Selects(rule, device));
        var pending = _pods.List().Where(pod => UsesDevices(pod) && !pod.IsBeingDeleted && IsAffected(pod, rule))
            .Where(pod => _evictions.GetValueOrDefault(pod.Key) != (pod.Uid, true));
        var condition = new RuleProgress([.. pending], _evicted.GetValueOrDefault(rule.Uid), published, allocated).ConditionOf(rule, Now);

        var all = rule.Status?.Conditions ?? [];
        var isReported = all.Any(old => (old.Type, old.Reason, old.Message, old.ObservedGeneration)
            == (condition.Type, condition.Reason, condition.Message, condition.ObservedGeneration));
        if (isReported) return;
        var status = new DeviceTaintRuleStatus { Conditions = [.. all.Where(old => old.Type != condition.Type), condition] };
        await Client.Resource<DeviceTaintRule>().UpdateStatusAsync(rule with { Status = status }, cancellationToken);
    }
}
