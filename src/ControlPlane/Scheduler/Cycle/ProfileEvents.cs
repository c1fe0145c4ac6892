using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Records each event under the name of the profile that schedules its pod.</summary>
internal sealed class ProfileEvents(KubeClient client, IEnumerable<string> profiles, TimeProvider time, ILogger log) : IEventRecorder
{
    private readonly Dictionary<string, EventRecorder> _recorders =
        profiles.ToDictionary(name => name, name => new EventRecorder(client, name, null, time, log), StringComparer.Ordinal);

    public IEventRecorder Of(string profile) => _recorders[profile];

    public void Event(IKubeObject about, string type, string reason, string message) =>
        Of(((PodInfo)about).SchedulerName).Event(about, type, reason, message);

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_recorders.Values.Select(recorder => recorder.RunAsync(cancellationToken)));
}
