using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>Calls the first overload that takes the arguments. The checker's types are not enough: an element can be null, and a list can
/// contain dynamic values.</summary>
internal sealed class CallNode(string function, CelOverload[] overloads, Node[] arguments) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        if (arguments.Length > Arguments.Length) return Evaluate(frame, new CelValue[arguments.Length]);
        Arguments values = default;
        return Evaluate(frame, ((Span<CelValue>)values)[..arguments.Length]);
    }

    private CelValue Evaluate(Frame frame, Span<CelValue> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = arguments[i].Evaluate(frame);
            if (values[i].IsError) return values[i];
            frame.Budget.Read(values[i]);
        }

        foreach (var overload in overloads)
        {
            if (!overload.Accepts(values)) continue;
            frame.Budget.Charge(overload.Cost is { } cost ? Charge(cost(new CelSizes(values)).Cost) : 1, overload.Charged);
            return overload.Body(new CelCall(values, frame.Budget));
        }

        return function == "_[?_]" && IsAbsentIn(values[0], frame) ? CelOptional.None : CelValue.Fail($"no such overload: {function}");
    }

    private static long Charge(CelRange cost) => (long)Math.Min(cost.Max, long.MaxValue / 2);

    /// <summary>Room on the stack for the arguments of nearly all functions.</summary>
    [InlineArray(Length)]
    private struct Arguments
    {
        public const int Length = 4;

        private CelValue _first;
    }
}
