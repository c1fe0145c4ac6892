using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Ownership;
using CreationBackoff = MiniKube.Machinery.Controllers.Protections.CreationBackoff;

namespace MiniKube.Controllers.Tests.Ownership;

public sealed partial class OwnedObjectsTests
{
    [Fact]
    public async Task An_adoption_that_admission_refuses_with_422_is_reported_and_tried_again_later()
    {
        var (labels, time) = (GuestbookController.LabelsOf("owner"), new FakeTimeProvider());
        var (queue, events) = (new WorkQueue<string>(time), new RecordedReasons());
        // This informer never runs, so the event of the pod finds no owner to enqueue.
        var owners = new InformerFactory(_client, NullLoggerFactory.Instance, time).For<Secret>();
        var owned = new OwnedObjects<Secret, Pod>(_client, events, owners, _context.Watch<Pod>(),
            _ => new LabelSelector { MatchLabels = labels }, finalizer: null, new Expectations(time), new CreationBackoff(time), queue);
        var owner = await CreateSecretAsync();
        await _client.Resource<Pod>().CreateAsync(
            new Pod { Metadata = new() { Namespace = "default", Name = "a", Labels = labels } }, default);
        await UntilAPodIsCachedAsync();
        _api.OnWrite = (_, _) => throw ApiErrors.FromResponse(422, []);

        Assert.Empty((await owned.ClaimAsync(owner, default)).Objects);
        Assert.Equal(0, queue.Count);
        time.Advance(2 * Expectations.CheckPeriod);
        Assert.Equal((1, "FailedAdopt"), (queue.Count, Assert.Single(events.Reasons)));
    }

    private sealed class RecordedReasons : IEventRecorder
    {
        public List<string> Reasons { get; } = [];

        public void Event(IKubeObject about, string type, string reason, string message) => Reasons.Add(reason);
    }
}
