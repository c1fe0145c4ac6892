using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>Something about one run that deserves a warning.</summary>
/// <param name="What">Empty if the detail is the whole warning, which then does not name the run.</param>
/// <param name="Key">Equal for remarks that say the same.</param>
internal sealed record Remark(string What, string Detail, string Key)
{
    /// <summary>Times and addresses differ between lines that say the same.</summary>
    public static Remark Of(string what, string detail) => new(what, detail, what is "" ? detail : Report.WithoutNumbers(detail));

    public static Remark Of(PodRefusal refusal, Wording wording, SecretValues secrets)
    {
        var rule = wording == Wording.CSharp ? "TestCluster.SimulatePodsAsync" : "--pod-rules";
        var command = Report.Shorten(secrets.Hide(refusal.Command));
        var (request, advice) = refusal.Subresource switch
        {
            "exec" => ($"the command \"{command}\" in", $"Give the command an answer with {rule} (simulator.mk.dev/exec)."),
            "log" => ("a request for the log of", $"Give the pod a log with {rule} (simulator.mk.dev/log)."),
            _ => ($"a {refusal.Subresource} request for", "If the operator can call the pod directly instead, "
                + $"{(wording == Wording.CSharp ? "LocalProgram.Answers" : "--answer")} can answer it."),
        };
        return new("", $"The simulator refused {request} the pod {refusal.Pod}, so whatever the operator does with the answer was not "
            + $"tested. {advice}", refusal.Subresource + Report.WithoutNumbers(command));
    }
}
