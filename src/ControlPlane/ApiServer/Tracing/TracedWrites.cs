using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Tracing;

/// <summary>Records the steps of a create or an update that can refuse it.</summary>
internal static class TracedWrites
{
    public static WriteStep Measure(WriteStep step) => step.Name switch
    {
        "mutating admission" => Measure(step, step.Name, typeof(AdmissionGate), "Lets plugins, policies and webhooks change the object."),
        "strategy and validation" => Measure(step, "validation", typeof(DocumentRules), "Checks the object against the rules of its kind."),
        "validating admission" =>
            Measure(step, step.Name, typeof(AdmissionGate), "Asks plugins, policies, webhooks and quotas whether to accept the object."),
        _ => step,
    };

    private static WriteStep Measure(WriteStep inner, string name, Type source, string text)
    {
        // The server's own writes, such as the claim on the address of a Service, do not pass admission.
        return new(inner.Name, write =>
            TraceStep.Current is { } request && write.Admission is not NoAdmission ? RunAsync(request, write) : inner.RunAsync(write));

        async ValueTask RunAsync(TraceStep request, Write write)
        {
            using TraceStep step = request.Begin(name, text, StepKind.Part).In(source);
            try
            {
                await inner.RunAsync(write);
            }
            catch (StatusException refusal)
            {
                step.Fail(TracedRequests.Explain(refusal, write.Context.Resource.Resource));
                throw;
            }
        }
    }
}
