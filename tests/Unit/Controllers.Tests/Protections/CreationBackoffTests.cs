using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Protections;

namespace MiniKube.Controllers.Tests.Protections;

public sealed class CreationBackoffTests
{
    private static readonly ReplicaSet Owner = new() { Metadata = new() { Uid = "set", Generation = 1 } };
    private readonly FakeTimeProvider _time = new();
    private readonly CreationBackoff _backoff;

    public CreationBackoffTests() => _backoff = new CreationBackoff(_time);

    [Fact]
    public void The_delay_doubles_once_for_all_replacements_that_are_released()
    {
        CreateAndRelease();
        foreach (var seconds in new[] { 1, 2, 4, 8 })
        {
            CreateAndRelease();
            _time.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            Assert.Throws<StatusException>(() => _backoff.RequireElapsed(Owner));
            _time.Advance(TimeSpan.FromSeconds(0.5));
        }
    }

    [Fact]
    public void Older_pods_are_replaced_at_once()
    {
        for (var i = 0; i < 3; i++)
        {
            _backoff.Released(Owner, NewPod());
            Assert.Null(Record.Exception(Create));
        }
    }

    [Fact]
    public void A_change_of_the_spec_ends_the_delay()
    {
        CreateAndRelease();
        CreateAndRelease();
        Assert.Null(Record.Exception(() => _backoff.RequireElapsed(Owner with { Metadata = Owner.Metadata! with { Generation = 2 } })));
    }

    [Fact]
    public void A_pod_that_is_created_much_later_is_not_a_replacement()
    {
        CreateAndRelease();
        _time.Advance(TimeSpan.FromHours(1));
        CreateAndRelease();
        Assert.Null(Record.Exception(Create));
    }

    [Theory]
    [InlineData("""{"conditions": [{"type": "Ready", "status": "True"}]}""", false)]
    [InlineData("""{"containerStatuses": [{"state": {"running": {}}}]}""", false)]
    [InlineData("""{"containerStatuses": [{"state": {"waiting": {}}, "lastState": {"terminated": {}}}]}""", false)]
    [InlineData("""{"initContainerStatuses": [{"state": {"terminated": {}}}]}""", false)]
    [InlineData("""{"containerStatuses": [{"state": {"waiting": {}}}]}""", true)]
    public void Only_pods_that_have_not_started_cause_a_delay(string status, bool isDelayed)
    {
        CreateAndRelease();
        var (taken, other) = (Create(), Create());
        _backoff.Released(Owner, other);
        _backoff.Released(Owner, taken with { Status = ApiJson.FromElement<PodStatus>(JsonElement.Parse(status)) });
        Assert.Equal(isDelayed, Record.Exception(Create) is StatusException);
    }

    private static Pod NewPod() => new() { Metadata = new() { Uid = Guid.NewGuid().ToString() } };

    private Pod Create()
    {
        _backoff.RequireElapsed(Owner);
        var pod = NewPod();
        _backoff.Created(Owner, pod);
        return pod;
    }

    private void CreateAndRelease()
    {
        foreach (var pod in new[] { Create(), Create() }) _backoff.Released(Owner, pod);
    }
}
