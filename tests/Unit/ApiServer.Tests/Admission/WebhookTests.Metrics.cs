using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class WebhookTests
{
    [Fact]
    public async Task The_time_of_a_refusal_counts_for_the_webhook_its_plugin_and_the_step()
    {
        var (metrics, time, write) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider(), Write());
        _answer = (_, _) =>
        {
            time.Advance(TimeSpan.FromSeconds(2));
            return new JsonObject { ["allowed"] = false };
        };
        Register("mutating", "a");
        write.Context.Trace = new RequestTrace(time);
        var gate = new AdmissionGate([Mutating()], []) { MutationMetrics = new AdmissionMetrics(metrics, "admit", time) };

        await Assert.ThrowsAsync<StatusException>(
            () => gate.MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default).AsTask());

        Assert.All(["webhook", "controller", "step"], level => Assert.Matches(
            level + """_admission_duration_seconds_sum.*type="admit",operation="CREATE",rejected="true"} 2\n""", metrics.Render()));
        Assert.Equal(TimeSpan.FromSeconds(2), write.Context.Trace.Waited);
    }
}
