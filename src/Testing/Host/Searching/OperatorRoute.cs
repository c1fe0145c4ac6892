using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Searching;

/// <summary>With <c>PUT /testing/operator</c>, a search tells the cluster of a run about its operator. From then on, the operator's writes
/// have a <see cref="WriteContent"/>, and calls of webhooks go through <see cref="WebhookRetries"/>. <c>GET</c> returns the operator's
/// <see cref="UsageReport"/>, and <c>GET /testing/operator-reads</c> its gets and lists.</summary>
internal static class OperatorRoute
{
    public static void AddTo(TestingApi api, RequestJournal journal, FaultSet faults)
    {
        var (retries, usage) = (new WebhookRetries(journal, faults), new OperatorUsage());
        var reads = new OperatorReads(journal);
        api.Map("PUT", "operator", async (exchange, _) =>
        {
            var state = retries.Operator = await api.Json.ReadAsync<OperatorState>(exchange.Http);
            api.Server.Services.GetRequiredService<WebhookClients>().Interception.Handler = retries.CallAsync;
            return state with { DeadWebhooks = retries.Dead };
        });
        api.Map("GET", "operator", (_, _) => Task.FromResult<object>(usage.Read()));
        api.Map("GET", "operator-reads", (_, _) => Task.FromResult<object>(new ItemList<JournalEntry>(reads.All)));
        api.InsertBefore("context", new Stage("reads of the operator",
            (exchange, next) => exchange.User.Name == retries.Operator.User ? reads.RecordAsync(exchange, next) : next(exchange)));
        api.InsertBefore("context", new Stage("usage of the operator",
            (exchange, next) => exchange.User.Name == retries.Operator.User ? usage.RecordAsync(exchange, next) : next(exchange)));
        api.InsertBefore("routing", Stage.Of("contents of writes", exchange =>
        {
            if (exchange.User.Name == retries.Operator.User) exchange.Http.Features.Set(ContentOf(exchange));
        }));
    }

    private static WriteContent ContentOf(Exchange exchange) => new(new(() => DigestOf(exchange, Masking.BetweenRuns)))
    {
        ExactDigest = () => DigestOf(exchange, Masking.WithinRun),
        IsConditional = () => new ClientRequest(exchange).IsConditional,
    };

    private static string? DigestOf(Exchange exchange, Masking masking) =>
        exchange is { Verb: "update" or "patch", Context.Resource: { QualifiedResource: not "secrets" } resource }
        && !ClientWrites.IsRoutine(exchange) && new ClientRequest(exchange).FromBody(body => ObjectFields.DigestOf(body,
            resource.QualifiedResource, IsOfStatus(resource, exchange), masking)) is { Length: > 0 } digest ? digest : null;

    private static bool? IsOfStatus(ResourceDescriptor resource, Exchange exchange) =>
        resource.Subresource("status") is null ? null : exchange.Info.Subresource == "status";
}
