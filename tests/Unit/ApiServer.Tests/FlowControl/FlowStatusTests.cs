using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ApiServer.Tests.FlowControl;

public sealed class FlowStatusTests
{
    /// <summary>The current step of a trace is a part of that context.</summary>
    [Fact]
    public async Task A_status_is_written_outside_the_context_of_the_request_that_reported_it()
    {
        var schema = new FlowSchema { Metadata = new ObjectMeta { Name = "a", Uid = "1" } };
        var objects = new InMemoryObjects().With(FlowConfiguration.Group, "flowschemas", schema);
        var request = new AsyncLocal<string?> { Value = "create" };
        var seen = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var status = new FlowStatus(objects, objects, new ObservedClock(() => seen.TrySetResult(request.Value)), NullLogger.Instance);

        status.Report([schema], _ => true);

        Assert.Null(await seen.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private sealed class ObservedClock(Action onRead) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow()
        {
            onRead();
            return DateTimeOffset.UnixEpoch;
        }
    }
}
